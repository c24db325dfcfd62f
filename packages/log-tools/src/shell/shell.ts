import { type Found, findNodes } from './find-nodes.ts'
import type { Folder, Node } from './tree-node.ts'

/** What a command has to say. */
export interface ShellOutput {
  /** One or more lines, without the last line end. */
  out(text: string): void
  /** What could not be done. */
  error(text: string): void
}

interface ShellCommand {
  /** As `help` shows it. */
  readonly usage: string
  readonly purpose: string
  /** How many words it takes after its name. */
  readonly words: { readonly min: number; readonly max: number }
  /** Makes sense in an open shell only. */
  readonly isInteractive: boolean
  run(shell: MetadataShell, words: readonly string[], output: ShellOutput): void
}

const ANY = Number.POSITIVE_INFINITY

const commands: Readonly<Record<string, ShellCommand>> = {
  cat: {
    usage: 'cat FILE...',
    purpose: 'Show the contents of metadata files.',
    words: { min: 1, max: ANY },
    isInteractive: false,
    run(shell, words, output) {
      for (const { shown, node } of shell.find('cat', words, output)) {
        if (node.kind === 'folder') output.error(`cat: ${shown}: Is a directory`)
        else output.out(node.text)
      }
    },
  },
  cd: {
    usage: 'cd [FOLDER]',
    purpose: 'Go to another folder, or to the topmost one.',
    words: { min: 0, max: 1 },
    isInteractive: true,
    run(shell, [word = '/'], output) {
      const [found] = findNodes(shell.root, shell.folder, word)
      if (found?.node.kind === 'folder') shell.folder = found.path
      else output.error(`cd: ${word}: no such directory.`)
    },
  },
  exit: {
    usage: 'exit',
    purpose: 'Leave the shell; so does the end of the input.',
    words: { min: 0, max: 0 },
    isInteractive: true,
    run(shell) {
      shell.isOver = true
    },
  },
  find: {
    usage: 'find [PATH...]',
    purpose: 'List everything below a folder.',
    words: { min: 0, max: ANY },
    isInteractive: false,
    run(shell, words, output) {
      for (const { shown, node } of shell.find('find', orHere(words), output)) printPaths(shown, node, output)
    },
  },
  help: {
    usage: 'help',
    purpose: 'Say which commands there are.',
    words: { min: 0, max: 0 },
    isInteractive: true,
    run(_shell, _words, output) {
      const rows = Object.values(commands).map(({ usage, purpose }) => `  ${usage.padEnd(18)}${purpose}`)
      output.out(`${rows.join('\n')}\n\nIn a path * and ? stand for any letters and for one, {a,b} for either.`)
    },
  },
  history: {
    usage: 'history [COUNT]',
    purpose: 'Show the last commands.',
    words: { min: 0, max: 1 },
    isInteractive: true,
    run({ history }, [count], output) {
      if (count !== undefined && !/^\d+$/.test(count)) {
        output.error(`history: ${count} is not a whole number`)
        return
      }
      const first = count === undefined ? 0 : Math.max(0, history.length - Number(count))
      const lines = history.slice(first).map((line, index) => `${String(first + index).padStart(5)}  ${line}`)
      if (lines.length > 0) output.out(lines.join('\n'))
    },
  },
  ls: {
    usage: 'ls [PATH...]',
    purpose: 'List what is in folders.',
    words: { min: 0, max: ANY },
    isInteractive: false,
    run(shell, words, output) {
      const found = shell.find('ls', orHere(words), output)
      printListing(found, words.length > 1 || found.length > 1, output)
    },
  },
  man: {
    usage: 'man COMMAND',
    purpose: 'Say what a command does.',
    words: { min: 1, max: 1 },
    isInteractive: true,
    run(_shell, [name = ''], output) {
      const command = commandOf(name, output)
      if (command !== undefined) output.out(`${name}: ${command.purpose}\n\nusage: ${command.usage}`)
    },
  },
  pwd: {
    usage: 'pwd',
    purpose: 'Say in which folder the shell is.',
    words: { min: 0, max: 0 },
    isInteractive: true,
    run({ folder }, _words, output) {
      output.out(`/${folder.join('/')}`)
    },
  },
  tree: {
    usage: 'tree PATH...',
    purpose: 'Show everything below a folder, with the contents of the files.',
    words: { min: 1, max: ANY },
    isInteractive: false,
    run(shell, words, output) {
      for (const { node } of shell.find('tree', words, output)) printTree(node, '', output)
    },
  },
}

/** Commands over folders that exist in memory only. */
export class MetadataShell {
  /** What the commands see; may be another one for each of them. */
  root: Folder
  folder: readonly string[] = []
  isOver = false
  readonly history: string[] = []

  constructor(root: Folder) {
    this.root = root
  }

  /** One line, in words. */
  run([name = '', ...words]: readonly string[], output: ShellOutput, isInteractive: boolean): void {
    const command = commandOf(name, output, isInteractive)
    if (command === undefined) return
    const { min, max } = command.words
    if (words.length < min) output.error(`${name}: too few arguments; usage: ${command.usage}`)
    else if (words.length > max) output.error(`${name}: too many arguments; usage: ${command.usage}`)
    else command.run(this, words, output)
  }

  /** What the paths lead to; of one that leads nowhere it says so. */
  find(command: string, paths: readonly string[], output: ShellOutput): Found[] {
    return paths.flatMap((path) => {
      const found = findNodes(this.root, this.folder, path)
      if (found.length === 0) output.error(`${command}: ${path}: No such file or directory.`)
      return found
    })
  }

  /** For the tab key: names that go on where the text ends. */
  completions(line: string): readonly string[] {
    const word = /(?:\\.|[^\s\\])*$/.exec(line)?.[0] ?? ''
    if (word === line.trimStart()) return Object.keys(commands).filter((name) => name.startsWith(word))
    const slash = word.lastIndexOf('/') + 1
    const [parent] = findNodes(this.root, this.folder, slash === 0 ? '.' : word.slice(0, slash))
    if (parent?.node.kind !== 'folder') return []
    const before = line.slice(0, line.length - word.length) + word.slice(0, slash)
    return [...parent.node.children]
      .map(([name, make]) => `${name.replace(/[\\\s*?{"'/]/g, '\\$&')}${make().kind === 'folder' ? '/' : ''}`)
      .filter((name) => name.startsWith(word.slice(slash)))
      .map((name) => `${before}${name}`)
  }
}

function commandOf(name: string, output: ShellOutput, isInteractive = true): ShellCommand | undefined {
  const choices = Object.keys(commands).filter((each) => isInteractive || !commands[each]!.isInteractive)
  if (choices.includes(name)) return commands[name]
  output.error(`invalid choice: '${name}' (choose from ${choices.map((choice) => `'${choice}'`).join(', ')})`)
  return undefined
}

function orHere(words: readonly string[]): readonly string[] {
  return words.length === 0 ? ['.'] : words
}

/** Files first, then each folder under its name where there are several things to show. */
function printListing(found: readonly Found[], hasNames: boolean, output: ShellOutput): void {
  const files = found.filter(({ node }) => node.kind === 'file').map(nameOf)
  const blocks = files.length === 0 ? [] : [files.join('\n')]
  for (const each of found) {
    if (each.node.kind !== 'folder') continue
    const lines = [...(hasNames ? [`${nameOf(each)}:`] : []), ...each.node.children.keys()]
    if (lines.length > 0) blocks.push(lines.join('\n'))
  }
  if (blocks.length > 0) output.out(blocks.join('\n\n'))
}

function nameOf({ path }: Found): string {
  return path.at(-1) ?? '/'
}

function printPaths(path: string, node: Node, output: ShellOutput): void {
  output.out(path)
  if (node.kind !== 'folder') return
  for (const [name, make] of node.children) printPaths(path === '/' ? `/${name}` : `${path}/${name}`, make(), output)
}

function printTree(node: Node, indent: string, output: ShellOutput): void {
  if (node.kind === 'file') {
    output.out(`${indent}${node.text}`)
    return
  }
  for (const [name, make] of node.children) {
    output.out(`${indent}${name}:`)
    printTree(make(), `${indent}  `, output)
  }
}
