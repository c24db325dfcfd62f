/** The databases that syncs and views read and write. Their drivers are in a higher layer, which implements this. */
import type { DeclaredSync } from './declaration.ts'

export type Settings = Readonly<Record<string, string>>
export type ConnectorPair = Partial<Record<'source' | 'sink', Settings | undefined>>

export interface SyncRequest extends DeclaredSync {
  readonly name: string
  /** The tables that its views read, such as `public.orders`. */
  readonly viewTables: readonly string[]
  readonly current: ConnectorPair
  /** Plans only the settings, without trying what the connectors will do. */
  readonly skipsTrials: boolean
}

export interface PlannedSync {
  readonly source: Settings
  readonly sink: Settings | undefined
  readonly tables: readonly string[]
  readonly problems: readonly string[]
  readonly warnings: readonly string[]
}

export interface TableName {
  readonly schema: string
  readonly name: string
}

/** Each method throws for a URL or a database that it cannot use, and changes nothing. */
/** A view has a `definition` if a live view can read it. */
export type SourceRelation = TableName & { readonly definition?: string }

export interface Databases {
  planSync(request: SyncRequest): Promise<PlannedSync>
  /** Returns the settings and tables of a PostgreSQL database, in the form in which the SQL server plans a view. */
  describeSource(url: string): Promise<{ readonly database: object; readonly tables: readonly SourceRelation[] }>
  /** `target` names the database without its login. */
  planViewSink(view: string, topic: string, url: string): { readonly config: Settings; readonly target: string }
  inspectViewTarget(
    view: string,
    url: string,
  ): Promise<{ readonly problems: readonly string[]; readonly hasTable: boolean }>
}

/** The names of a view's parts contain that of its sync, so that one prefix in an ACL covers the views of a team. */
export const viewTopicOf = (sync: string, view: string) => `view.${sync}.${view}`
export const viewSinkOf = (sync: string, view: string) => `${viewTopicOf(sync, view)}-sink`

export function isViewSink(name: string, { topics = '' }: Settings): boolean {
  return topics.startsWith('view.') && name === `${topics}-sink`
}

/** Returns the names of the settings that differ. A worker adds the connector's name. */
export function listChangedSettings(current: Settings, wanted: Settings): string[] {
  return Object.keys({ ...current, ...wanted }).filter((name) => name !== 'name' && current[name] !== wanted[name])
}
