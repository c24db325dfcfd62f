import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ToolError } from '@ottla/rig'
import type { StringLiteral } from 'typescript/ast'
import { createFileSystemLayer } from 'typescript/fs'
import { API, type Project, type Snapshot, TypeFlags, type UnionType } from 'typescript/sync'
import { applyEdit, type Change, changesOf } from './changes.ts'

export interface Mutation extends Change {
  readonly path: string
  /** The unchanged text of the file. */
  readonly source: string
}

/** Source files loaded into the TypeScript compiler with their packages. The files on disk are never modified. */
export class TypedSources {
  readonly mutationsByFile: readonly Mutation[][]
  readonly #api: API
  #applied = new Map<string, Mutation>()
  #snapshot: Snapshot

  constructor(paths: readonly string[]) {
    this.#api = new API({ cwd: process.cwd() })
    try {
      this.#snapshot = this.#api.createSnapshot({ openProjects: [...new Set(paths.map(projectOf))] })
      this.mutationsByFile = paths.map((path) => {
        const project = this.#projectOf(path)
        const tree = project.program.getSourceFile(path)
        if (tree === undefined) throw new ToolError(`${path} does not belong to the sources of its package`)
        const source = readFileSync(path, 'utf8')
        return changesOf(tree, (node) => findOtherMember(project, node)).map((change) => ({ ...change, path, source }))
      })
    } catch (error) {
      this.close()
      throw error
    }
  }

  /** Returns the mutations whose files still type-check. Each snapshot is costly, so it has one mutation of every file. */
  selectValid(mutations: readonly Mutation[]): Mutation[] {
    if (mutations.length === 0) return []
    const files = new Map([...this.#applied].map(([path, { source }]) => [path, source]))
    this.#applied = new Map(mutations.map((mutation) => [mutation.path, mutation]))
    for (const [path, mutation] of this.#applied) files.set(path, applyEdit(mutation.source, mutation))
    const previous = this.#snapshot
    this.#snapshot = previous.update({ fileSystem: createFileSystemLayer([...files]), ensurePrograms: true })
    previous.dispose()
    const valid = [...this.#applied.values()].filter(({ path }) => {
      const { program } = this.#projectOf(path)
      const errors = [...program.getSyntacticDiagnostics(path), ...program.getSemanticDiagnostics(path)]
      return errors.every(({ code }) => UNUSED.has(code))
    })
    return [...valid, ...this.selectValid(mutations.filter((one) => this.#applied.get(one.path) !== one))]
  }

  close(): void {
    this.#api.close()
  }

  #projectOf(path: string): Project {
    const project = this.#snapshot.getConfiguredProject(projectOf(path))
    if (project === undefined) throw new ToolError(`${projectOf(path)} cannot be loaded`)
    return project
  }
}

/** Returns another member of the string literal's union type, if there is one. */
function findOtherMember({ checker }: Project, node: StringLiteral): string | undefined {
  const type = checker.getContextualType(node)
  if (type === undefined || (type.flags & TypeFlags.Union) === 0) return undefined
  const strings = (type as UnionType).getTypes().filter(({ flags }) => (flags & TypeFlags.StringLiteral) !== 0)
  const values = strings.map((each) => (each as unknown as { value: string }).value)
  return values.includes(node.text) ? values.find((value) => value !== node.text) : undefined
}

export function isTest(path: string): boolean {
  return /\.test(-d)?\.ts$/.test(path)
}

export function projectOf(path: string): string {
  for (let folder = dirname(path); folder !== dirname(folder); folder = dirname(folder)) {
    const config = join(folder, 'tsconfig.json')
    if (existsSync(config)) return config
  }
  throw new ToolError(`there is no tsconfig.json above ${path}`)
}

/** Diagnostics about unused declarations. They are side effects of a mutation and are ignored. */
const UNUSED: ReadonlySet<number> = new Set([6133, 6138, 6192, 6196, 6198, 6199])
