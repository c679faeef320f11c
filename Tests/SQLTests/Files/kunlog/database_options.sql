-- CREATE DATABASE refuses the options that it cannot honour, and takes their default values.
CREATE DATABASE refused CONNECTION LIMIT 5;
--> ERROR 0A000: CONNECTION LIMIT 5 is not supported for a database
CREATE DATABASE refused CONNECTION LIMIT = 0;
--> ERROR 0A000: CONNECTION LIMIT 0 is not supported for a database
CREATE DATABASE refused ALLOW_CONNECTIONS false;
--> ERROR 0A000: ALLOW_CONNECTIONS false is not supported for a database
CREATE DATABASE refused IS_TEMPLATE = 'on';
--> ERROR 0A000: IS_TEMPLATE on is not supported for a database
CREATE DATABASE plain WITH CONNECTION LIMIT = -1 ALLOW_CONNECTIONS = true IS_TEMPLATE = False;
--> CREATE DATABASE
CREATE DATABASE usual CONNECTION LIMIT DEFAULT ALLOW_CONNECTIONS 1 IS_TEMPLATE off;
--> CREATE DATABASE
SELECT datname, datconnlimit, datallowconn, datistemplate FROM pg_database WHERE datname IN ('refused', 'plain', 'usual');
--> [datname name | datconnlimit int4 | datallowconn bool | datistemplate bool]
--> plain | -1 | t | f
--> usual | -1 | t | f
