import { type Found, findNodes } from './find-nodes.ts'
import type { Folder, Node } from './tree-node.ts'

/** Receives the output of a shell command. */
export interface ShellOutput {
  /** Prints one or more lines. `text` has no trailing newline. */
  out(text: string): void
  /** Prints an error message. */
  error(text: string): void
}

interface ShellCommand {
  /** The syntax that `help` shows. */
  readonly usage: string
  readonly purpose: string
  /** The number of arguments that the command accepts. */
  readonly words: { readonly min: number; readonly max: number }
  /** Whether the command is available only in interactive mode. */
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
    purpose: 'Change the working folder. The default is the root.',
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
    purpose: 'Exit the shell. End of input also exits.',
    words: { min: 0, max: 0 },
    isInteractive: true,
    run(shell) {
      shell.isOver = true
    },
  },
  find: {
    usage: 'find [PATH...]',
    purpose: 'List a folder recursively.',
    words: { min: 0, max: ANY },
    isInteractive: false,
    run(shell, words, output) {
      for (const { shown, node } of shell.find('find', orHere(words), output)) printPaths(shown, node, output)
    },
  },
  help: {
    usage: 'help',
    purpose: 'List the available commands.',
    words: { min: 0, max: 0 },
    isInteractive: true,
    run(_shell, _words, output) {
      const rows = Object.values(commands).map(({ usage, purpose }) => `  ${usage.padEnd(18)}${purpose}`)
      output.out(
        `${rows.join('\n')}\n\nIn a path, * matches any characters, ? matches one character, and {a,b} matches a or b.`,
      )
    },
  },
  history: {
    usage: 'history [COUNT]',
    purpose: 'Show the command history.',
    words: { min: 0, max: 1 },
    isInteractive: true,
    run({ history }, [count], output) {
      if (count !== undefined && !/^\d+$/.test(count)) {
        output.error(`history: ${count} is not a non-negative integer`)
        return
      }
      const first = count === undefined ? 0 : Math.max(0, history.length - Number(count))
      const lines = history.slice(first).map((line, index) => `${String(first + index).padStart(5)}  ${line}`)
      if (lines.length > 0) output.out(lines.join('\n'))
    },
  },
  ls: {
    usage: 'ls [PATH...]',
    purpose: 'List the contents of folders.',
    words: { min: 0, max: ANY },
    isInteractive: false,
    run(shell, words, output) {
      const found = shell.find('ls', orHere(words), output)
      printListing(found, words.length > 1 || found.length > 1, output)
    },
  },
  man: {
    usage: 'man COMMAND',
    purpose: 'Describe a command.',
    words: { min: 1, max: 1 },
    isInteractive: true,
    run(_shell, [name = ''], output) {
      const command = commandOf(name, output)
      if (command !== undefined) output.out(`${name}: ${command.purpose}\n\nusage: ${command.usage}`)
    },
  },
  pwd: {
    usage: 'pwd',
    purpose: 'Print the working folder.',
    words: { min: 0, max: 0 },
    isInteractive: true,
    run({ folder }, _words, output) {
      output.out(`/${folder.join('/')}`)
    },
  },
  tree: {
    usage: 'tree PATH...',
    purpose: 'Show a folder recursively, with the contents of its files.',
    words: { min: 1, max: ANY },
    isInteractive: false,
    run(shell, words, output) {
      for (const { node } of shell.find('tree', words, output)) printTree(node, '', output)
    },
  },
}

/** Runs shell commands such as `ls` and `cat` on an in-memory metadata tree. */
export class MetadataShell {
  /** The root of the tree. The caller may replace it between commands. */
  root: Folder
  folder: readonly string[] = []
  isOver = false
  readonly history: string[] = []

  constructor(root: Folder) {
    this.root = root
  }

  /** Runs one command line that has been split into words. */
  run([name = '', ...words]: readonly string[], output: ShellOutput, isInteractive: boolean): void {
    const command = commandOf(name, output, isInteractive)
    if (command === undefined) return
    const { min, max } = command.words
    if (words.length < min) output.error(`${name}: too few arguments; usage: ${command.usage}`)
    else if (words.length > max) output.error(`${name}: too many arguments; usage: ${command.usage}`)
    else command.run(this, words, output)
  }

  /** Resolves paths to nodes, and reports each path that matches nothing. */
  find(command: string, paths: readonly string[], output: ShellOutput): Found[] {
    return paths.flatMap((path) => {
      const found = findNodes(this.root, this.folder, path)
      if (found.length === 0) output.error(`${command}: ${path}: No such file or directory.`)
      return found
    })
  }

  /** Returns the tab completions for a partial command line. */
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

/** Prints files first, then the contents of each folder, under the folder's name if `hasNames` is set. */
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
