import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ottla, runProgram, workspaceFolder } from '@ottla/rig'
import { readCodeBlocks, runMarkOf } from '@ottla/rig/code-blocks'
import { beforeAll, expect, test } from 'vitest'
import { CLIENT_PAGES, PageReader } from '../page-reader.ts'
import { buildLibraries, ReaderProject } from '../reader-project.ts'
import { canFollowTablesPage, followTablesPage, TABLES_PAGE } from '../tables-page.ts'

/** A page starts dozens of processes, so it gets more time than other tests. Each block has its own limit. */
export const PAGE_TIMEOUT_MS = 900_000
const TUTORIAL = 'docs/start/tutorial.md'
const PART = /^part-\d+\.test\.ts$/
const root = workspaceFolder()

export async function prepareReaders(): Promise<void> {
  await ottla().prepare({ folder: '', ports: [], settings: {} })
  await buildLibraries()
}

/**
 * Tests the share of the pages that belongs to a file `part-N.test.ts` of this directory. Results are stored for whole test
 * files, so a change of one page reruns only its part.
 */
export function testPages(fileName: string): void {
  const parts = readdirSync(join(root, 'tools/workspace/src/pages'))
    .filter((name) => PART.test(name))
    .sort()
  const isMine = (page: string) =>
    fileName.endsWith(parts[createHash('sha1').update(page).digest().readUInt16BE() % parts.length]!)
  const blocks = readCodeBlocks(root, isMine).filter((block) =>
    runMarkOf(block) ? !(block.language === 'ts' && CLIENT_PAGES.includes(block.page)) : block.marks.has('file'),
  )
  const pages = [...new Set(blocks.filter(runMarkOf).map(({ page }) => page))]

  beforeAll(prepareReaders, PAGE_TIMEOUT_MS)

  test.for(pages)('a reader gets the output that %s shows', { timeout: PAGE_TIMEOUT_MS }, async (page, { skip }) => {
    let steps = blocks.filter((block) => block.page === page)
    const missing = []
    for (const program of ['kcat', 'curl']) {
      const others = steps.filter(({ code }) => !code.includes(`${program} `))
      if (others.length === steps.length || (await runProgram('sh', ['-c', `command -v ${program}`])).code === 0)
        continue
      missing.push(program)
      steps = others
    }
    await using project = await ReaderProject.create()
    skip(page === TABLES_PAGE && !canFollowTablesPage(), 'it needs PostgreSQL, PyIceberg and DuckDB')
    await (page === TABLES_PAGE ? followTablesPage(project, steps) : new PageReader(project).follow(steps))

    // The example has no source file that the tutorial leaves out, and its generated types are current.
    if (page === TUTORIAL) {
      const read = (folder: string) =>
        readdirSync(folder).map((name) => [name, project.relocate(readFileSync(join(folder, name), 'utf8'))])
      expect(read(join(project.folder, 'src'))).toEqual(read(join(root, 'examples/tutorial/src')))
    }
    skip(missing.length > 0, `the blocks that need ${missing.join(' or ')} did not run, because it is not installed`)
  })
}
