import { UsageError } from '@ottla/record-io'
import type { MetadataShell, ShellOutput } from './shell.ts'
import type { Node } from './tree-node.ts'

/** A file or folder of the metadata tree, as one object of the shell's structured output (`--output`). */
export interface EntryRow {
  readonly path: string
  readonly kind: Node['kind']
  readonly text?: string
}

const commands: ReadonlyMap<string, { readonly depth: number; readonly hasText: boolean }> = new Map([
  ['cat', { depth: 0, hasText: true }],
  ['ls', { depth: 1, hasText: false }],
  ['find', { depth: Number.POSITIVE_INFINITY, hasText: false }],
  ['tree', { depth: Number.POSITIVE_INFINITY, hasText: true }],
])

/**
 * Runs a metadata shell command for `--output`. Returns one object, with an absolute path, for each file or folder in
 * the result.
 */
export function entryRows(
  shell: MetadataShell,
  [name = '', ...paths]: readonly string[],
  output: ShellOutput,
): EntryRow[] {
  const command = commands.get(name)
  if (command === undefined)
    throw new UsageError(`--output needs one of the commands ${[...commands.keys()].join(', ')}`)
  function* rowsOf(path: readonly string[], node: Node, depth: number): Generator<EntryRow> {
    const row = { path: `/${path.join('/')}`, kind: node.kind }
    if (node.kind === 'file') yield command!.hasText ? { ...row, text: node.text } : row
    else if (name === 'cat') output.error(`cat: ${row.path}: Is a directory`)
    else {
      if (name !== 'ls' || depth === 0) yield row
      if (depth > 0) for (const [child, make] of node.children) yield* rowsOf([...path, child], make(), depth - 1)
    }
  }
  const found = shell.find(name, paths.length === 0 ? ['.'] : paths, output)
  return found.flatMap(({ path, node }) => [...rowsOf(path, node, command.depth)])
}
