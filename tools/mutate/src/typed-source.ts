import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ToolError } from '@ottla/rig'
import { isImportDeclaration, type SourceFile, type StringLiteral, SyntaxKind } from 'typescript/unstable/ast'
import { API, type Project, TypeFlags, type UnionType } from 'typescript/unstable/sync'

/** A source file loaded into the TypeScript compiler with its package. The file on disk is never modified. */
export class TypedSource {
  readonly path: string
  readonly text: string
  readonly #api: API
  #project: Project
  #changedText: string | undefined

  constructor(path: string) {
    this.path = path
    this.text = readFileSync(path, 'utf8')
    this.#api = new API({
      cwd: dirname(path),
      fs: { readFile: (asked) => (asked === path ? this.#changedText : undefined) },
    })
    const project = this.#api.updateSnapshot({ openProjects: [projectOf(path)] }).getProjects()[0]
    if (project?.program.getSourceFile(path) === undefined) {
      this.close()
      throw new ToolError(`${path} does not belong to the sources of its package`)
    }
    this.#project = project
  }

  get tree(): SourceFile {
    return this.#project.program.getSourceFile(this.path)!
  }

  /** Returns another member of the string literal's union type, if there is one. */
  otherOf(node: StringLiteral): string | undefined {
    const type = this.#project.checker.getContextualType(node)
    if (type === undefined || (type.flags & TypeFlags.Union) === 0) return undefined
    const strings = (type as UnionType).getTypes().filter(({ flags }) => (flags & TypeFlags.StringLiteral) !== 0)
    const values = strings.map((each) => (each as unknown as { value: string }).value)
    return values.includes(node.text) ? values.find((value) => value !== node.text) : undefined
  }

  /** Whether the file type-checks with this text. */
  accepts(text: string): boolean {
    this.#changedText = text
    const snapshot = this.#api.updateSnapshot({ fileChanges: { changed: [this.path] } })
    this.#project = snapshot.getProjects()[0]!
    const { program } = this.#project
    const errors = [...program.getSyntacticDiagnostics(this.path), ...program.getSemanticDiagnostics(this.path)]
    return errors.every(({ code }) => UNUSED.has(code))
  }

  /** Lists the package's tests that import this file, directly or through up to `steps` other files, nearest first. */
  testsWithin(steps: number): string[] {
    const { program, rootFiles } = this.#project
    const importers = new Map<string, string[]>()
    for (const file of rootFiles) {
      for (const specifier of program.getSourceFile(file)?.imports ?? []) {
        const { parent } = specifier
        const isOfTypes = isImportDeclaration(parent) && parent.importClause?.phaseModifier === SyntaxKind.TypeKeyword
        const name = (specifier as StringLiteral).text
        if (isOfTypes || !name.startsWith('.')) continue
        const imported = join(dirname(file), name)
        importers.set(imported, [...(importers.get(imported) ?? []), file])
      }
    }
    const own = this.path.replace(/\.ts$/, '.test.ts')
    const found = new Set(rootFiles.includes(own) ? [own] : [])
    let reached = [this.path]
    for (let step = 0; step <= steps; step += 1) {
      reached = [...new Set(reached.flatMap((file) => importers.get(file) ?? []))]
      for (const file of reached) if (isTest(file)) found.add(file)
    }
    return [...found]
  }

  close(): void {
    this.#api.close()
  }
}

export function isTest(path: string): boolean {
  return /\.test(-d)?\.ts$/.test(path)
}

function projectOf(path: string): string {
  for (let folder = dirname(path); folder !== dirname(folder); folder = dirname(folder)) {
    const config = join(folder, 'tsconfig.json')
    if (existsSync(config)) return config
  }
  throw new ToolError(`there is no tsconfig.json above ${path}`)
}

/** Diagnostics about unused declarations. They are side effects of a mutation and are ignored. */
const UNUSED: ReadonlySet<number> = new Set([6133, 6138, 6192, 6196, 6198, 6199])
