import { existsSync, readFileSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import type { Metafile } from 'esbuild'

/** The bundles that are current whenever a test runs them. Their bundlers write esbuild's metafiles beside them. */
const BUNDLE = /^(apps\/cli|tools\/[\w-]+)\/dist\//

/**
 * Maps a file of a bundle to its sources. A command loads only some chunks, but their names and contents change with every
 * other chunk, so only the sources say whether a change concerns it.
 */
export class BundleSources {
  readonly #root: string
  readonly #metafiles = new Map<string, Metafile[]>()

  constructor(root: string) {
    this.#root = root
  }

  /** Returns undefined if the file is not part of a known bundle. Paths are relative to the root. */
  find(file: string): string[] | undefined {
    const member = BUNDLE.exec(file)?.[1]
    if (member === undefined) return undefined
    const name = relative(member, file)
    const metafile = this.#read(member).find(({ outputs }) => name in outputs)
    if (metafile === undefined) return undefined
    const { inputs, entryPoint } = metafile.outputs[name]!
    // A module that only forwards names adds nothing to a chunk, but it decides which code the others get.
    const found = new Set([...Object.keys(inputs), ...(entryPoint === undefined ? [] : [entryPoint])])
    for (const source of found) {
      for (const { path, kind, external } of metafile.inputs[source]?.imports ?? []) {
        if (!external && kind !== 'dynamic-import' && !path.includes('node_modules/')) found.add(path)
      }
    }
    return [...found]
      .filter((source) => !source.includes('node_modules/'))
      .map((source) => relative(this.#root, resolve(this.#root, member, source)))
  }

  #read(member: string): Metafile[] {
    const path = join(this.#root, member, 'dist/metafiles.json')
    if (!this.#metafiles.has(member) && existsSync(path))
      this.#metafiles.set(member, JSON.parse(readFileSync(path, 'utf8')))
    return this.#metafiles.get(member) ?? []
  }
}
