import type { Folder, Node } from './tree-node.ts'

/** A tree node that matched a path typed by the user. */
export interface Found {
  /** The absolute path. */
  readonly path: readonly string[]
  /** The path to display: relative if the pattern was relative. */
  readonly shown: string
  readonly node: Node
}

/**
 * Finds the nodes that match a relative or absolute glob pattern with `*`, `?` and `{a,b}`. A backslash escapes the
 * next character.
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

/** Splits a path at unescaped slashes. An escaped slash is part of a name, because user names can contain slashes. */
function splitPath(text: string): string[] {
  return (text.match(/(?:\\.|[^/\\]|\\$)+/gs) ?? []).filter((name) => name !== '')
}

/** Compiles a glob to a regular expression, or returns the unescaped name if it has no wildcards. */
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
