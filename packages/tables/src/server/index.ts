export { PermanentError } from '../format/permanent-error.ts'
export { startTableServer, type TableServer, type TableServerOptions } from './table-server.ts'
