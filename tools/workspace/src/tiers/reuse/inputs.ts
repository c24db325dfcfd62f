import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, realpathSync } from 'node:fs'
import { delimiter, isAbsolute, join, relative } from 'node:path'
import { BundleSources } from './bundle-sources.ts'
import { ImportGraph, statFile } from './import-graph.ts'

/**
 * Something that a result depends on, as `KIND VALUE`. Paths in the workspace are relative, so all clones have the same inputs.
 *
 * | Input | Stands for |
 * |---|---|
 * | `file PATH` | The content of a file, or its absence |
 * | `module PATH` | A file and all that it imports |
 * | `tree PATH` | All files in a directory that git does not ignore |
 * | `list PATH`, `names PATH` | The names in a directory, without and with its subdirectories |
 * | `code`, `all` | The workspace without and with `docs/`. `all` includes the current commit. |
 * | `tags` | The tags of the repository |
 * | `outside PATH` | All files in a directory outside the workspace |
 * | `program NAME`, `system` | An executable file; the installed packages of the system |
 * | `variable NAME` | The value of an environment variable |
 * | `unknown REASON` | Anything. Such a result is not stored. |
 */
export type Input = string

const MEMBER = /^(packages\/aliases|packages|apps|tools|examples)\/[^/]+/
const PACKAGE_DATABASES = ['/var/lib/dpkg/status', '/var/lib/rpm/rpmdb.sqlite', '/opt/homebrew/opt', '/usr/local/opt']

export function hash(content: string | Uint8Array): string {
  return createHash('sha1').update(content).digest('hex')
}

/** Turns the lines of traces into inputs, and inputs into keys. It reads each file once, so it serves one run. */
export class Inputs {
  readonly graph: ImportGraph
  /** The files that git does not ignore. */
  readonly files: ReadonlySet<string>
  readonly #root: string
  readonly #bundles: BundleSources
  readonly #startedMs: number
  readonly #builtMs = Date.now()
  readonly #hashes = new Map<Input, string>()
  readonly #parts = new Map<Input, Input[]>()
  /** The time of the last change of each hashed file, when it was hashed. */
  readonly #changedMs = new Map<string, number | undefined>()
  readonly #edited = new Set<Input>()

  /** Create it after the build. `startedMs` is a time before the build. */
  constructor(root: string, startedMs: number) {
    this.#root = root
    this.#startedMs = startedMs
    this.#bundles = new BundleSources(root)
    this.graph = new ImportGraph(root)
    const listed = this.#git('ls-files', '-z', '--cached', '--others', '--exclude-standard').split('\0')
    this.files = new Set(listed.filter((file) => file !== '' && statFile(join(root, file))).sort())
  }

  fromTrace(line: string): Input[] {
    const [kind, value] = split(line)
    if (kind === 'program') return value.startsWith(`${this.#root}/`) ? [] : [line]
    if (!['read', 'shared-read', 'tree', 'list', 'names'].includes(kind)) return [line.trim()]
    // Packages of the workspace are also reached through links in node_modules.
    const status = statFile(value)
    const path = relative(this.#root, status && value.includes('/node_modules/') ? realpathSync(value) : value)
    const isRead = kind.endsWith('read')
    if (path.startsWith('../') || path.includes('node_modules/.pnpm/')) return []
    if (/(^|\/)node_modules(\/|$)/.test(path))
      return isRead && !(status?.isFile() && path.includes('/.cache/')) ? [] : ['code']
    // Packing copies these two files from the root.
    if (/\/(LICENSE|NOTICE)$/.test(path) && !this.files.has(path)) return ['code']
    if (/(^|\/)dist(\/|$)/.test(path) && !this.files.has(path)) {
      const sources = this.#bundles.find(path)
      if (sources !== undefined) return sources.map((source) => `file ${source}`)
      // A test compiles an example itself, so the output changes in every run.
      if (path.startsWith('examples/')) return ['code']
      if (isRead && status === undefined) return [`file ${path}`]
      if (isRead && status?.isDirectory()) return []
      // Other generated files may be stale until a test builds them, so only their sources can be compared.
      const source = path.replace('/dist/', '/src/').replace(/\.(js|js\.map|d\.ts)$/, '.ts')
      if (!this.files.has(source)) return ['code']
    }
    if (isRead || status?.isFile()) return [`${kind === 'shared-read' ? 'module' : 'file'} ${path}`]
    // The directory of a package also has its build, and links to the packages that it depends on.
    const hasBuild = path === '' || MEMBER.exec(`${path}/x`)?.[0] === `${path}/x` || MEMBER.exec(path)?.[0] === path
    return [`${kind} ${path}`, ...(kind === 'tree' && hasBuild ? ['code'] : [])]
  }

  keyOf(inputs: readonly Input[]): string {
    return hash([...this.#expand(inputs)].map((input) => this.#hash(input)).join())
  }

  /** Looks for files that have changed since they were hashed. */
  detectEdits(): void {
    for (const [file, changedMs] of this.#changedMs) {
      if (this.#findChangedMs(file) !== changedMs) this.#edited.add(`file ${file}`)
    }
  }

  /** Returns an input that has changed during this run, so that nobody knows which version a test saw. Call `keyOf` first. */
  findEdited(inputs: readonly Input[]): Input | undefined {
    return this.#edited.size === 0 ? undefined : [...this.#expand(inputs)].find((input) => this.#edited.has(input))
  }

  /** Replaces the inputs that stand for many files with those files. The order depends only on the inputs and the files. */
  #expand(inputs: readonly Input[]): Set<Input> {
    const modules = new Set<string>()
    const expanded = new Set<Input>()
    for (const input of inputs) {
      if (input.startsWith('module ')) this.graph.reach(split(input)[1], modules)
      else for (const part of this.#listParts(input)) expanded.add(part)
    }
    for (const file of modules) for (const part of this.#listParts(`file ${file}`)) expanded.add(part)
    return expanded
  }

  #listParts(input: Input): Input[] {
    let parts = this.#parts.get(input)
    if (parts !== undefined) return parts
    const [kind, path] = split(input)
    let files: string[] = []
    if (kind === 'file') {
      // These two say how a file is compiled and what its imports mean.
      const member = MEMBER.exec(path)?.[0]
      files = member === undefined ? [] : [`${member}/package.json`, `${member}/tsconfig.json`]
    } else if (kind === 'tree') files = this.#listBelow(path)
    else if (kind === 'all') files = [...this.files]
    else if (kind === 'code') files = [...this.files].filter((file) => !file.startsWith('docs/'))
    else if (kind === 'system') files = ['.ci/install']
    parts = [input, ...files.map((file) => `file ${file}`)]
    this.#parts.set(input, parts)
    return parts
  }

  #listBelow(folder: string): string[] {
    return [...this.files].filter((file) => folder === '' || file.startsWith(`${folder}/`))
  }

  #hash(input: Input): string {
    if (!this.#hashes.has(input)) this.#hashes.set(input, hash(`${input}\0${this.#describe(...split(input))}`))
    return this.#hashes.get(input)!
  }

  #describe(kind: string, value: string): string {
    switch (kind) {
      case 'file': {
        const changedMs = this.#findChangedMs(value)
        this.#changedMs.set(value, changedMs)
        const isSource = this.files.has(value)
        if (changedMs === undefined ? isSource : changedMs > (isSource ? this.#startedMs : this.#builtMs + 1))
          this.#edited.add(`file ${value}`)
        return describeContent(join(this.#root, value))
      }
      case 'list':
        return [...new Set(this.#listBelow(value).map((file) => relative(value, file).split('/')[0]))].join()
      case 'names':
        return this.#listBelow(value).join()
      case 'all':
        return this.#git('rev-parse', 'HEAD')
      case 'tags':
        return `${this.#git('show-ref', '--tags')} ${this.#git('rev-parse', '--is-shallow-repository')}`
      case 'outside': {
        // The pass may come from another clone, whose directory is gone.
        if (!statFile(value)?.isDirectory()) return 'missing'
        const names = readdirSync(value, { recursive: true, encoding: 'utf8' }).sort()
        return names.map((name) => `${name} ${describeContent(join(value, name))}`).join()
      }
      case 'program': {
        const folders = isAbsolute(value) ? [''] : (process.env.PATH ?? '').split(delimiter)
        const paths = folders.filter((folder) => !folder.includes('node_modules')).map((folder) => join(folder, value))
        return describeVersion(paths.find((path) => statFile(path)?.isFile()) ?? '')
      }
      case 'variable':
        return process.env[value] ?? ''
      case 'system':
        return PACKAGE_DATABASES.map(describeVersion).join()
      default:
        return ''
    }
  }

  /** Unlike the modification time, this time cannot be set back. */
  #findChangedMs(file: string): number | undefined {
    const status = statFile(join(this.#root, file))
    return status?.isDirectory() ? 0 : status?.ctimeMs
  }

  /** Returns an empty string outside a git repository, as in an unpacked archive. */
  #git(...args: string[]): string {
    const { status, stdout } = spawnSync('git', args, { cwd: this.#root, encoding: 'utf8', maxBuffer: 2 ** 30 })
    return status === 0 ? stdout : ''
  }
}

function split(input: Input): [kind: string, value: string] {
  const end = input.indexOf(' ')
  return end < 0 ? [input, ''] : [input.slice(0, end), input.slice(end + 1)]
}

function describeContent(path: string): string {
  const status = statFile(path)
  if (status?.isFile()) return `${hash(readFileSync(path))} ${status.mode & 0o100}`
  return status === undefined ? 'absent' : 'directory'
}

/** A file's time would differ on each new machine, and void the results that a workflow restores there. */
function describeVersion(path: string): string {
  const status = statFile(path)
  if (status === undefined) return 'absent'
  return `${realpathSync(path)} ${status.isFile() ? hash(readFileSync(path)) : status.mtimeMs}`
}
