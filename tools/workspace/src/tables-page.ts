import { chmodSync } from 'node:fs'
import { join } from 'node:path'
import { findPostgres, startPostgres } from '@ottla/connect-databases/testing'
import { hasTableReaders, tableReadersPython } from '@ottla/rig'
import type { CodeBlock } from '@ottla/rig/code-blocks'
import { PageReader } from './page-reader.ts'
import type { ReaderProject } from './reader-project.ts'

export const TABLES_PAGE = 'docs/tables/README.md'

export function canFollowTablesPage(): boolean {
  return hasTableReaders() && findPostgres() !== undefined
}

/** DuckDB would download its extensions on first use. This installs them from their Python packages instead. */
const INSTALL_EXTENSIONS = `import duckdb, pathlib
for file in pathlib.Path(duckdb.__file__).parent.parent.glob("duckdb_extension_*/**/*.duckdb_extension"):
    duckdb.install_extension(str(file))`

/** Follows the page about tables with the things that it expects of its reader: a database, psql, and Python with DuckDB. */
export async function followTablesPage(project: ReaderProject, blocks: readonly CodeBlock[]): Promise<void> {
  const postgres = await startPostgres()
  try {
    await postgres.sql('postgres', "CREATE USER shop REPLICATION PASSWORD 'secret';\nCREATE DATABASE shop OWNER shop")
    for (const [name, file] of Object.entries({ python3: tableReadersPython(), psql: join(findPostgres()!, 'psql') })) {
      project.write(`.local/bin/${name}`, `#!/bin/sh\nexec '${file}' "$@"\n`)
      chmodSync(join(project.folder, '.local/bin', name), 0o755)
    }
    const installation = project.start(`python3 -c '${INSTALL_EXTENSIONS}'`)
    if ((await installation.ended) !== 0)
      throw new Error(`could not install DuckDB's extensions: ${installation.output}`)
    await new PageReader(project).follow(
      blocks.map((block) => ({ ...block, code: block.code.replaceAll('5432', String(postgres.port)) })),
    )
  } finally {
    await postgres.stop()
  }
}
