/// The version that MySQL's clients see.
package let mysqlServerVersion = "10.11.0-MariaDB-Kunlog"
