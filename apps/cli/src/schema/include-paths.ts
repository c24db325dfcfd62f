import { existsSync, readdirSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { InputError } from '../errors/report.ts'

type ListNames = (path: string) => readonly string[]

/** The directories of `--include`, in which referenced schemas are looked up in order. */
export class IncludePaths {
  readonly #directories: readonly string[]
  /** For each directory, its files by the names that they define. */
  readonly #indexes = new Map<ListNames, Map<string, string[]>[]>()

  constructor(directories: readonly string[]) {
    const missing = directories.find((path) => !statSync(path, { throwIfNoEntry: false })?.isDirectory())
    if (missing !== undefined) throw new InputError(`--include ${missing}: there is no such directory`)
    this.#directories = directories
  }

  findPath(path: string): string | undefined {
    return this.#directories.map((directory) => join(directory, path)).find(isFile)
  }

  /** Finds the file, at any depth, for which `listNames` returns the name that the file `from` refers to. */
  findDefinition(name: string, from: string, listNames: ListNames): string | undefined {
    const indexes = this.#indexes.get(listNames) ?? this.#directories.map((one) => indexFiles(one, listNames))
    this.#indexes.set(listNames, indexes)
    for (const index of indexes) {
      const [path, other] = index.get(name)?.filter((one) => resolve(one) !== resolve(from)) ?? []
      if (other !== undefined)
        throw new InputError(
          `${from}: ${name} is defined in ${path} and in ${other}; include the directory of one first`,
        )
      if (path !== undefined) return path
    }
    return undefined
  }
}

function indexFiles(directory: string, listNames: ListNames): Map<string, string[]> {
  const index = new Map<string, string[]>()
  for (const path of listFiles(directory, true).filter(mayBeSchema))
    for (const name of listNames(path)) index.set(name, [...(index.get(name) ?? []), path])
  return index
}

export function mayBeSchema(path: string): boolean {
  return /\.(?:avsc|proto|json)$/i.test(path)
}

/** Lists the files of a directory, except hidden ones and those of node_modules. */
export function listFiles(directory: string, recursive: boolean): string[] {
  let names: string[]
  try {
    names = readdirSync(directory, { recursive, encoding: 'utf8' }).sort()
  } catch (error) {
    throw new InputError(`${directory} cannot be read: ${(error as Error).message}`, { cause: error })
  }
  return names
    .filter((name) => !/(?:^|[/\\])(?:node_modules|\.[^/\\]*)(?:[/\\]|$)/.test(name))
    .map((name) => join(directory, name))
    .filter((path) => !statSync(path, { throwIfNoEntry: false })?.isDirectory())
}

export function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile()
}
