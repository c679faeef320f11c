#include <mariadb/mysql.h>
#include <mariadb/mariadb_rpl.h>
#include <string.h>

// Swift cannot call the variadic function that sets the options. Returns 0 on success.
static inline int kunlog_request_binlog(MYSQL *mysql, const char *file, unsigned long offset, unsigned int server_id) {
  MARIADB_RPL *request = mariadb_rpl_init(mysql);
  if (!request) return 1;
  mariadb_rpl_optionsv(request, MARIADB_RPL_FILENAME, file, strlen(file));
  mariadb_rpl_optionsv(request, MARIADB_RPL_START, offset);
  mariadb_rpl_optionsv(request, MARIADB_RPL_SERVER_ID, server_id);
  int status = mariadb_rpl_open(request);
  mariadb_rpl_close(request);
  return status;
}
