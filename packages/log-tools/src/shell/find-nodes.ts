import type { Folder, Node } from './tree-node.ts'

/** A node that a user has named, and by which name. */
export interface Found {
  /** From the root on. */
  readonly path: readonly string[]
  /** As a user would write it from where the pattern began. */
  readonly shown: string
  readonly node: Node
}

/**
 * All that a path with `*`, `?` and `{this,that}` leads to, from the working folder or from the root. Where a name is a pattern in
 * no other way than by a backslash before it, it stands for itself.
 */
export function findNodes(root: Folder, from: readonly string[], text: string): Found[] {
  const isAbsolute = text.startsWith('/')
  const names = splitPath(text)
  const start = isAbsolute ? [] : from
  const node = nodeAt(root, start)
  if (node === undefined) return []
  let found: Found[] = [{ path: start, shown: isAbsolute ? '/' : '', node }]
  for (const name of names) found = found.flatMap((each) => step(root, each, name))
  return found.map((each) => (each.shown === '' ? { ...each, shown: '.' } : each))
}

export function nodeAt(root: Folder, path: readonly string[]): Node | undefined {
  let node: Node | undefined = root
  for (const name of path) node = node?.kind === 'folder' ? node.children.get(name)?.() : undefined
  return node
}

function step(root: Folder, found: Found, name: string): Found[] {
  const { path, shown, node } = found
  const below = (child: string) => (shown === '' || shown === '/' ? `${shown}${child}` : `${shown}/${child}`)
  if (node.kind !== 'folder') return []
  if (name === '.') return [{ ...found, shown: below('.') }]
  if (name === '..') {
    const parent = path.slice(0, -1)
    return [{ path: parent, shown: below('..'), node: nodeAt(root, parent)! }]
  }
  const pattern = patternOf(name)
  const names =
    typeof pattern === 'string' ? [pattern] : [...node.children.keys()].filter((child) => pattern.test(child))
  return names.flatMap((child) => {
    const made = node.children.get(child)?.()
    return made === undefined ? [] : [{ path: [...path, child], shown: below(child), node: made }]
  })
}

/** A slash behind a backslash is part of a name, as users may have one in theirs. */
function splitPath(text: string): string[] {
  return (text.match(/(?:\\.|[^/\\]|\\$)+/gs) ?? []).filter((name) => name !== '')
}

/** The name itself where nothing in it is a pattern. */
function patternOf(name: string): string | RegExp {
  let source = ''
  let plain = ''
  let isPattern = false
  let depth = 0
  for (let index = 0; index < name.length; index += 1) {
    const char = name[index]!
    if (char === '\\' && index + 1 < name.length) {
      index += 1
      source += escaped(name[index]!)
      plain += name[index]
      continue
    }
    plain += char
    const closes = char === '{' ? name.indexOf('}', index) > index : depth > 0
    if (char === '*') source += '.*'
    else if (char === '?') source += '.'
    else if (char === '{' && closes) {
      source += '(?:'
      depth += 1
    } else if (char === ',' && closes) source += '|'
    else if (char === '}' && closes) {
      source += ')'
      depth -= 1
    } else {
      source += escaped(char)
      continue
    }
    isPattern = true
  }
  return isPattern ? new RegExp(`^${source}$`, 's') : plain
}

function escaped(char: string): string {
  return /[\\^$.*+?()[\]{}|/-]/.test(char) ? `\\${char}` : char
}
