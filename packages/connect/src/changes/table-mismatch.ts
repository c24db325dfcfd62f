import { ConnectError } from '@ottla/connect-data'

/** The target has to change. Valid records would fail too, so none is skipped. */
export class TableMismatchError extends ConnectError {}

/** The target is the copy of another source table. */
export class NameCollisionError extends TableMismatchError {}

/** The copy lacks rows that only another read of the source can bring back. */
export class IncompleteCopyError extends TableMismatchError {}

/** A reader's view, index or query prevents a change of the table, or the change is still running. */
export class TableBlockedError extends ConnectError {
  /** Whether the obstacle ends by itself, as a lock does. */
  readonly isBrief: boolean
  /** Whether to try again, if the sink can tell. Otherwise it tries at intervals. */
  readonly isOver: (() => boolean) | undefined

  constructor(message: string, { isBrief, isOver }: { readonly isBrief: boolean; readonly isOver?: () => boolean }) {
    super(message)
    this.isBrief = isBrief
    this.isOver = isOver
  }
}
