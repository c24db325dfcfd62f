export {
  BINLOG_FLAGS,
  type DatabaseServer,
  findMariadb,
  findMysql,
  findPostgres,
  startMariadb,
  startMysql,
  startPostgres,
} from './database-server.ts'
export { type MysqlSession, openMysqlSession } from './mysql-session.ts'
