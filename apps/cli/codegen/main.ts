import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileJsonSchema } from '@ottla/operations/apply'
import { program } from '../src/program/all-commands.ts'
import { cliPages } from './cli-page.ts'
import { connectorPages, connectPage, mirrorPage } from './connect-page.ts'
import { defaultsPage } from './defaults-page.ts'
import { gapsPage } from './gaps-page.ts'
import { imagesPage } from './images-page.ts'
import { remoteStoragePage } from './remote-storage-page.ts'
import { sqlSettingsPage } from './sql-settings-page.ts'
import { streamsOptionTypes, streamsSettingsPage } from './streams-settings-page.ts'
import { toolsPage } from './tools-page.ts'
import { valueTypesPage } from './value-types-page.ts'

/** Writes the reference pages, or with `--check` verifies that they are current. Returns the exit code. */
export function main(root: string, args: readonly string[]): number {
  const pages = [
    ...cliPages(program()),
    { path: 'docs/reference/connect-worker.md', content: connectPage() },
    ...connectorPages(),
    { path: 'docs/reference/gaps.md', content: gapsPage() },
    { path: 'docs/reference/images.md', content: imagesPage() },
    { path: 'apps/cli/kafka.schema.json', content: `${JSON.stringify(fileJsonSchema(), null, 2)}\n` },
    { path: 'docs/reference/kafka-tools.md', content: toolsPage() },
    { path: 'docs/reference/mirror-maker.md', content: mirrorPage() },
    { path: 'docs/reference/remote-storage.md', content: remoteStoragePage() },
    { path: 'docs/reference/safe-defaults.md', content: defaultsPage() },
    { path: 'docs/reference/sql-settings.md', content: sqlSettingsPage() },
    { path: 'docs/reference/streams-settings.md', content: streamsSettingsPage() },
    { path: 'packages/streams/src/generated/options.ts', content: streamsOptionTypes() },
    { path: 'docs/reference/value-types.md', content: valueTypesPage() },
  ]
  return Math.max(...pages.map((page) => update(root, page, args)))
}

function update(root: string, { path, content }: Record<'path' | 'content', string>, args: readonly string[]): number {
  const file = join(root, path)
  if (existsSync(file) && readFileSync(file, 'utf8') === content) return 0
  if (args.includes('--check')) {
    console.log(`${path} is not current: run pnpm --filter @ottla/cli generate`)
    return 1
  }
  writeFileSync(file, content)
  console.log(`wrote ${path}`)
  return 0
}
