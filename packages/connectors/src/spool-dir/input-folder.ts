import { constants, type Stats } from 'node:fs'
import { copyFile, mkdir, open, readdir, rename, rm, rmdir, stat, writeFile } from 'node:fs/promises'
import { dirname, join, parse, resolve } from 'node:path'
import { crc32 } from 'node:zlib'
import { JavaPattern } from '@ottla/connect/formats'
import { syncPath } from '@ottla/platform/internal/sync-path'
import { NodeDisk } from '@ottla/platform/node'
import type { FolderSettings } from './settings.ts'

export interface InputFile {
  /** The path relative to `input.path`, with forward slashes. */
  readonly name: string
  readonly path: string
  readonly size: number
  readonly modifiedMs: number
  /** A fingerprint that changes when the file is modified or replaced. */
  readonly stamp: string
}

/** The minimum age of a file. A younger file is probably still being copied. */
const AGE_MIN_MS = 500

/** Lists one task's files in `input.path`, and moves or deletes them once they are processed. */
export class InputFolder {
  readonly #settings: FolderSettings
  readonly #root: string
  readonly #pattern: JavaPattern
  readonly #targets: readonly string[]

  constructor(settings: FolderSettings) {
    this.#settings = settings
    this.#root = resolve(settings['input.path'])
    this.#pattern = new JavaPattern(settings['input.file.pattern'])
    this.#targets = [settings['finished.path'], settings['error.path']].filter(Boolean).map((path) => resolve(path))
  }

  /** Lists the files that are old enough, ordered by `files.sort.attributes`. */
  async list(nowMs: number): Promise<InputFile[]> {
    const ageMinMs = this.#settings['file.minimum.age.ms']
    const files = await Promise.all((await this.#namesIn('')).map((name) => this.find(name)))
    return files
      .filter((file) => file !== undefined)
      .filter(({ modifiedMs }) => {
        // The age can be negative, because a file server's clock may be ahead of this machine's.
        const ageMs = nowMs - modifiedMs
        return Math.abs(ageMs) >= AGE_MIN_MS && (ageMinMs === 0 || ageMs >= ageMinMs)
      })
      .sort((one, other) => this.#compare(one, other))
  }

  async find(name: string): Promise<InputFile | undefined> {
    const path = join(this.#root, name)
    const stats = await statOf(path)
    if (!stats?.isFile()) return undefined
    const { size, mtimeMs, ino } = stats
    return { name, path, size, modifiedMs: Math.floor(mtimeMs), stamp: `${ino} ${size} ${mtimeMs}` }
  }

  mark({ path }: InputFile): Promise<void> {
    return writeFile(path + this.#settings['processing.file.extension'], '')
  }

  unmark({ path }: InputFile): Promise<void> {
    return rm(path + this.#settings['processing.file.extension'], { force: true })
  }

  async finish(file: InputFile): Promise<void> {
    const { 'cleanup.policy': policy, 'finished.path': finished } = this.#settings
    if (policy === 'NONE') return
    const day = policy === 'MOVEBYDATE' ? new Date(file.modifiedMs).toISOString().slice(0, 10) : ''
    await (policy === 'DELETE' ? rm(file.path) : move(file.path, join(finished, day, file.name)))
    if (this.#settings['cleanup.policy.maintain.relative.path']) return
    for (let folder = dirname(file.path); folder !== this.#root; folder = dirname(folder)) {
      await rmdir(folder).catch(unless('ENOTEMPTY', 'EEXIST', 'ENOENT'))
    }
  }

  /** Moves a file to `error.path` and returns its new path. */
  reject(file: InputFile): Promise<string> {
    return move(file.path, join(this.#settings['error.path'], file.name))
  }

  async #namesIn(folder: string): Promise<string[]> {
    const settings = this.#settings
    const reading = readdir(join(this.#root, folder), { withFileTypes: true })
    // Another task may remove a subdirectory that it has emptied.
    const entries = (await (folder === '' ? reading : reading.catch(unless('ENOENT')))) ?? []
    let names: string[] = []
    for (const entry of entries) {
      const name = folder + entry.name
      if (entry.isDirectory()) {
        if (settings['input.path.walk.recursively'] && !this.#targets.includes(join(this.#root, name)))
          names = names.concat(await this.#namesIn(`${name}/`))
      } else if (
        this.#pattern.matches(entry.name) &&
        !name.endsWith(settings['processing.file.extension']) &&
        crc32(name) % settings['task.count'] === settings['task.index']
      ) {
        names.push(name)
      }
    }
    return names
  }

  #compare(one: InputFile, other: InputFile): number {
    for (const order of this.#settings['files.sort.attributes']) {
      const key = order.startsWith('Name') ? 'name' : order.startsWith('Length') ? 'size' : 'modifiedMs'
      if (one[key] !== other[key]) return one[key] < other[key] === order.endsWith('Asc') ? -1 : 1
    }
    return 0
  }
}

/** Moves a file without overwriting: a second `orders.csv` becomes `orders.1.csv`. */
async function move(from: string, wanted: string): Promise<string> {
  const { dir, name, ext } = parse(wanted)
  await mkdir(dir, { recursive: true })
  let to = wanted
  for (let count = 1; await statOf(to); count += 1) to = join(dir, `${name}.${count}${ext}`)
  try {
    await rename(from, to)
  } catch (error) {
    unless('EXDEV')(error)
    await copyFile(from, to, constants.COPYFILE_EXCL)
    const copy = await open(to, 'r')
    await copy.sync().finally(() => copy.close())
    await syncPath(new NodeDisk(), to)
    await rm(from)
  }
  return to
}

function statOf(path: string): Promise<Stats | undefined> {
  return stat(path).catch(unless('ENOENT'))
}

function unless(...codes: readonly string[]): (error: unknown) => undefined {
  return (error) => {
    if (!codes.includes((error as NodeJS.ErrnoException).code ?? '')) throw error
    return undefined
  }
}
