import type { Position } from '../errors.ts'
import type { SqlType } from '../types/sql-type.ts'
import type { Expression } from './expression.ts'
import type { FlinkStatement } from './flink/tree.ts'
import type { Query } from './query.ts'

export type SourceType = 'STREAM' | 'TABLE'

/** An entry of a WITH clause. An unquoted name is in upper case, and a number keeps its text. */
export interface Property {
  readonly name: string
  readonly value: string
  readonly form: 'string' | 'number' | 'boolean'
  readonly position: Position
}

export interface ColumnDefinition {
  readonly position: Position
  readonly name: string
  readonly type: SqlType
  readonly constraint: 'KEY' | 'PRIMARY KEY' | 'HEADERS' | 'HEADER' | undefined
  /** The name of the header for the constraint `HEADER`. */
  readonly headerKey: string | undefined
}

interface Creation {
  readonly type: SourceType
  readonly name: string
  readonly orReplace: boolean
  readonly ifNotExists: boolean
  readonly properties: readonly Property[]
}

/** A statement as it was written. */
export type Statement = { readonly position: Position } & (
  | FlinkStatement
  | (Creation & {
      readonly kind: 'createSource'
      readonly isReadOnly: boolean
      readonly columns: readonly ColumnDefinition[]
    })
  | (Creation & { readonly kind: 'createAs'; readonly query: Query })
  | {
      readonly kind: 'insertInto'
      readonly target: string
      readonly properties: readonly Property[]
      readonly query: Query
    }
  | {
      readonly kind: 'dropSource'
      readonly type: SourceType
      readonly name: string
      readonly ifExists: boolean
      readonly deletesTopic: boolean
    }
  | {
      readonly kind: 'alterSource'
      readonly type: SourceType
      readonly name: string
      readonly columns: readonly ColumnDefinition[]
    }
  | {
      readonly kind: 'rebuildTable'
      readonly name: string
      /** Whether the sources may have lost records. */
      readonly isPartial: boolean
      /** Where TABLE starts in the text, if the statement has a new query. */
      readonly definitionOffset?: number
      readonly definition?: Creation & { readonly kind: 'createAs'; readonly query: Query }
    }
  | { readonly kind: 'swapSources'; readonly type: SourceType; readonly name: string; readonly otherName: string }
  | { readonly kind: 'alterQuery'; readonly queryId: string; readonly settings: readonly Override[] }
  | { readonly kind: 'createType'; readonly name: string; readonly type: SqlType; readonly ifNotExists: boolean }
  | { readonly kind: 'dropType'; readonly name: string; readonly ifExists: boolean }
  // A query id of undefined means ALL.
  | {
      readonly kind: 'controlQuery'
      readonly action: 'TERMINATE' | 'PAUSE' | 'RESUME'
      readonly queryId: string | undefined
    }
  | {
      readonly kind: 'insertValues'
      readonly target: string
      readonly columns: readonly string[] | undefined
      readonly values: readonly Expression[]
    }
  | { readonly kind: 'query'; readonly query: Query }
  | {
      readonly kind: 'print'
      readonly topic: string
      readonly isFromBeginning: boolean
      readonly interval: number
      readonly limit: number | undefined
    }
  | { readonly kind: 'preview'; readonly request: string }
  // `name` is that of the table in SQL, and `request` a `ViewRequest` in JSON.
  | { readonly kind: 'applyView'; readonly name: string; readonly request: string }
  | { readonly kind: 'previewView'; readonly name: string; readonly request: string }
  | { readonly kind: 'explainQuery'; readonly queryId: string }
  | { readonly kind: 'explainStatement'; readonly statement: Statement; readonly text: string }
  | { readonly kind: 'describeSource'; readonly name: string; readonly isExtended: boolean }
  | { readonly kind: 'describeSources'; readonly type: SourceType; readonly isExtended: boolean }
  | { readonly kind: 'describeFunction'; readonly name: string }
  | { readonly kind: 'describeConnector'; readonly name: string }
  | { readonly kind: 'showSources'; readonly type: SourceType; readonly isExtended: boolean }
  | { readonly kind: 'showQueries'; readonly isExtended: boolean }
  | { readonly kind: 'showTopics'; readonly isAll: boolean; readonly isExtended: boolean }
  | {
      readonly kind: 'show'
      readonly subject: 'FUNCTIONS' | 'TYPES' | 'PROPERTIES' | 'VARIABLES' | 'CONNECTOR PLUGINS'
    }
  | { readonly kind: 'showConnectors'; readonly type: 'SOURCE' | 'SINK' | undefined }
  | {
      readonly kind: 'createConnector'
      readonly type: 'SOURCE' | 'SINK'
      readonly name: string
      readonly ifNotExists: boolean
      readonly properties: readonly Property[]
    }
  | { readonly kind: 'dropConnector'; readonly name: string; readonly ifExists: boolean }
  | { readonly kind: 'set' | 'define' | 'alterSystem'; readonly name: string; readonly value: string }
  | { readonly kind: 'unset' | 'undefine'; readonly name: string }
  | {
      readonly kind: 'assertTopic'
      readonly topic: string
      readonly exists: boolean
      readonly properties: readonly Property[]
      readonly timeoutMs: number | undefined
    }
  | {
      readonly kind: 'assertSchema'
      readonly subject: string | undefined
      readonly id: number | undefined
      readonly exists: boolean
      readonly timeoutMs: number | undefined
    }
)

/** The statements of one kind. */
export type StatementOf<K extends Statement['kind']> = Extract<Statement, { readonly kind: K }>

/** A change to a setting of a query. Without a value, the server's setting applies again. */
export interface Override {
  readonly name: string
  readonly value: string | undefined
}
