/** Finds the tables whose updates and deletes PostgreSQL rejects because a publication has them. */

import type { Gap } from '@ottla/platform/gaps'
import { keyNumbersOf } from '../../../postgres/key-columns.ts'
import { listNames } from '../../events/column-warnings.ts'
import { capturedTables } from '../publication.ts'
import type { Session } from '../session.ts'

type Server = Pick<Session, 'client' | 'settings' | 'version'>

const IS_IDENTITY = `CASE t.relreplident WHEN 'd' THEN i.indisprimary WHEN 'i' THEN i.indisreplident ELSE false END`
const LACKS_IDENTITY = `NOT (t.relreplident = 'f' OR EXISTS (
  SELECT FROM pg_index i WHERE i.indrelid = t.oid AND i.indisvalid AND i.indimmediate AND ${IS_IDENTITY}))`

/** From PostgreSQL 18 on, a generated column in the replica identity has to be published. A virtual one cannot be. */
const identityHasGenerated = (kind: 's' | 'v') => `EXISTS (SELECT FROM pg_attribute a
  WHERE a.attrelid = t.oid AND NOT a.attisdropped AND a.attgenerated = '${kind}' AND (t.relreplident = 'f' OR EXISTS (
    SELECT FROM pg_index i WHERE i.indrelid = t.oid AND ${IS_IDENTITY} AND a.attnum = ANY (${keyNumbersOf('i')}))))`

/** A condition for the table `t` that is true if the publication `$1` would make its updates fail. */
export function blocksWrites(version: number): string {
  if (version < 18) return `${LACKS_IDENTITY} AND $1::name IS NOT NULL`
  const publishesStored = `EXISTS (SELECT FROM pg_publication WHERE pubname = $1 AND pubgencols = 's')`
  return `${LACKS_IDENTITY} OR ${identityHasGenerated('v')} OR ${identityHasGenerated('s')} AND NOT ${publishesStored}`
}

/** The ordinary tables and partitions that the publication `$1` has, or will have: all if `$2`, and those in `$3`. */
const tablesQuery = (version: number, condition: string) => `WITH RECURSIVE tree (oid) AS (
    SELECT c.oid FROM pg_class c LEFT JOIN pg_publication p ON pubname = $1 AND (pubupdate OR pubdelete)
      WHERE c.relkind IN ('r', 'p') AND ($2 OR c.oid = ANY ($3::oid[]) OR puballtables
        OR (p.oid, c.oid) IN (SELECT prpubid, prrelid FROM pg_publication_rel)
        ${version < 15 ? '' : 'OR (p.oid, relnamespace) IN (SELECT pnpubid, pnnspid FROM pg_publication_namespace)'})
    UNION SELECT inhrelid FROM tree JOIN pg_inherits ON inhparent = tree.oid JOIN pg_class c ON c.oid = inhrelid AND relispartition)
  SELECT n.nspname || '.' || t.relname FROM tree JOIN pg_class t USING (oid) JOIN pg_namespace n ON n.oid = t.relnamespace
  WHERE t.relkind = 'r' AND t.relpersistence = 'p' AND n.nspname !~ '^pg_' AND n.nspname <> 'information_schema' AND (${condition})
  ORDER BY 1`

/** With `isPlanned`, this includes the tables that a task would publish at its start. */
async function listTables({ client, settings, version }: Server, condition: string, isPlanned: boolean) {
  const { 'publication.name': name, 'publication.autocreate.mode': mode } = settings
  const isMissing =
    isPlanned && (await client.rows('SELECT FROM pg_publication WHERE pubname = $1', [name])).length === 0
  const listed = isPlanned && mode === 'filtered' ? await capturedTables(client, settings) : []
  const oids = listed.filter(({ partitionOids }) => partitionOids?.length !== 0).map(({ oid }) => oid)
  const values = [name, String(isMissing && mode === 'all_tables'), `{${oids}}`]
  return (await client.rows(tablesQuery(version, condition), values)).map(([table]) => table!)
}

/** Whether the publication that a task sets up has to publish generated columns, so that updates keep working. */
export async function needsGeneratedColumns(server: Server): Promise<boolean> {
  return server.version >= 18 && (await listTables(server, identityHasGenerated('s'), true)).length > 0
}

export async function findBlockedWrites(server: Server, { isPlanned }: { isPlanned: boolean }): Promise<Gap[]> {
  const { settings, version } = server
  // A task publishes the stored columns itself.
  const condition =
    isPlanned && version >= 18 ? `${LACKS_IDENTITY} OR ${identityHasGenerated('v')}` : blocksWrites(version)
  const tables = await listTables(server, condition, isPlanned)
  if (tables.length === 0) return []
  const cause = version < 18 ? 'is missing' : 'is missing, or has a generated column that is not published'
  const gap: Gap = {
    code: 'SOURCE_WRITES_BLOCKED',
    subject: settings['publication.name'],
    at: tables.join(),
    detail: `with the publication ${settings['publication.name']}, PostgreSQL rejects updates and deletes of ${listNames(tables)}, whose replica identity ${cause}`,
    remedy:
      'Give each table a primary key with REPLICA IDENTITY DEFAULT, or leave it out of the publication. copy.exact=true copies such tables without publishing them',
  }
  return [gap]
}
