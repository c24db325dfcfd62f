import { ConnectError } from '@ottla/connect-data'

/** The target has to change. Valid records would fail too, so none is skipped. */
export class TableMismatchError extends ConnectError {}
