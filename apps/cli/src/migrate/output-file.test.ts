import { symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { afterAll, expect, it } from 'vitest'
import { isSameNode, isShellScript, requireReplaceable } from './output-file.ts'

const folder = temporaryDirectory(afterAll)

const files = {
  old: 'broker.id=1\n',
  empty: '',
  'node-1': '# Node 1 of cluster A.\nnode.id=1\n',
  'node-2': '# Node 2 of cluster A.\nnode.id=2\n',
  commands: 'deleteall /kafka/brokers/topics/a\nset /kafka/latest_producer_id_block {}\n',
}
for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
symlinkSync(join(folder, 'empty'), join(folder, 'link'))

const tests = { settings: isSameNode('# Node 1 of cluster A.\nnode.id=1\nport=1\n'), commands: isShellScript }
const check = (kind: keyof typeof tests, name: string) => () =>
  requireReplaceable(join(folder, name), [join(folder, 'old')], tests[kind])

it.each([
  ['settings', 'missing/new'],
  ['settings', 'empty'],
  ['settings', 'node-1'],
  ['commands', 'commands'],
] as const)('lets %s be written to %s', (kind, name) => expect(check(kind, name)).not.toThrow())

it.each([
  ['settings', 'old', 'needed to undo the migration'],
  ['settings', 'node-2', 'has other content'],
  ['settings', 'commands', 'has other content'],
  ['commands', 'node-1', 'has other content'],
  ['settings', '.', 'is a directory'],
  ['settings', 'empty/server-1.properties', 'is not a directory'],
  ['commands', 'link', 'is a link'],
] as const)('rejects writing %s to %s', (kind, name, message) => expect(check(kind, name)).toThrow(message))
