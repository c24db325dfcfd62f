import { relative } from 'node:path'
import { ToolError } from '@ottla/rig'
import { type Node, SyntaxKind } from 'typescript/unstable/ast'
import { type Symbol as CompilerSymbol, type Project, SymbolFlags } from 'typescript/unstable/sync'
import { commentBefore, isInternal } from './doc-comment.ts'
import {
  type Declaration,
  isPublic,
  memberName,
  membersOf,
  printSignature,
  withoutImplementation,
} from './signatures.ts'

export type SymbolKind = 'function' | 'class' | 'constant' | 'interface' | 'type'

export interface ApiSymbol {
  name: string
  kind: SymbolKind
  /** The first module that exports the symbol, or that uses it if none exports it. */
  module: string
  /** The number of references between an export and this symbol; 0 if the symbol is exported itself. */
  distance: number
  /** The repository path of the file that declares the symbol. */
  source: string
  signatures: Signature[]
  members: { name: string; signatures: Signature[] }[]
  /** The members that come from a base type, each with that type if it has a page. */
  inherited: { name: string; owner: ApiSymbol | undefined }[]
}

/** One declaration or overload. */
export interface Signature {
  code: string
  comment: string
  /** The symbols that names in the code and the comment refer to. */
  references: Map<string, ApiSymbol>
}

/** Two steps reach a class such as `TopicAdmin` and its option types. Further steps lead into a package's internals. */
const MAX_DISTANCE = 2

const KINDS = new Map<SyntaxKind, SymbolKind>([
  [SyntaxKind.FunctionDeclaration, 'function'],
  [SyntaxKind.ClassDeclaration, 'class'],
  [SyntaxKind.VariableDeclaration, 'constant'],
  [SyntaxKind.BindingElement, 'constant'],
  [SyntaxKind.InterfaceDeclaration, 'interface'],
  [SyntaxKind.TypeAliasDeclaration, 'type'],
  [SyntaxKind.EnumDeclaration, 'type'],
])

/**
 * Converts the compiler's symbols to plain descriptions. Types that are not exported get a description too if a
 * signature uses them: an application calls the methods of `client.admin.cluster` without importing its class.
 */
export class SymbolReader {
  readonly #root: string
  readonly #project: Project
  readonly #symbols = new Map<CompilerSymbol, ApiSymbol>()
  readonly #byDeclaration = new Map<Node, ApiSymbol>()

  constructor(root: string, project: Project) {
    this.#root = root
    this.#project = project
  }

  addExports(module: string, file: string): Map<string, ApiSymbol> {
    const { program, checker } = this.#project
    const source = program.getSourceFile(file)
    const moduleSymbol = source && checker.getSymbolAtLocation(source)
    if (moduleSymbol === undefined) throw new ToolError(`${file}, the entry point of ${module}, is not a module.`)
    const exports = new Map<string, ApiSymbol>()
    for (const exported of checker.getExportsOfModule(moduleSymbol)) {
      // The only default export is an object with the named exports, for code that was written for CommonJS.
      if (exported.name === 'default') continue
      const symbol = this.#followAlias(exported)
      if (this.#declarationsOf(symbol).length === 0) {
        throw new ToolError(`${module} exports ${exported.name}, whose declaration the API reference cannot show.`)
      }
      const added = this.#add(symbol, exported.name, module, 0)
      if (added !== undefined) exports.set(exported.name, added)
    }
    return exports
  }

  /** Fills in the signatures and members of all symbols. Call it after the exports of every module were added. */
  describeAll(): ApiSymbol[] {
    for (const [symbol, described] of this.#symbols) {
      const declarations = withoutImplementation(this.#declarationsOf(symbol))
      described.signatures = declarations.map((node) => this.#readSignature(node, described))
      const members = declarations
        .flatMap(membersOf)
        .filter(({ kind }) => described.distance === 0 || kind !== SyntaxKind.Constructor)
      described.members = [...new Set(members.map(memberName))].map((name) => ({
        name,
        signatures: withoutImplementation(members.filter((member) => memberName(member) === name)).map((member) =>
          this.#readSignature(member, described),
        ),
      }))
    }
    for (const [symbol, described] of this.#symbols) described.inherited = this.#readInherited(symbol)
    return [...this.#symbols.values()]
  }

  #add(symbol: CompilerSymbol, name: string, module: string, distance: number): ApiSymbol | undefined {
    const known = this.#symbols.get(symbol)
    if (known !== undefined) return known
    const declarations = this.#declarationsOf(symbol)
    const [first] = declarations
    if (first === undefined || isInternal(commentOf(first))) return undefined
    const kind = KINDS.get(first.kind)!
    const source = this.#pathOf(first)
    const added = { name, kind, module, distance, source, signatures: [], members: [], inherited: [] }
    this.#symbols.set(symbol, added)
    for (const node of declarations) this.#byDeclaration.set(node, added)
    return added
  }

  #readSignature(node: Declaration, owner: ApiSymbol): Signature {
    const code = printSignature(node, this.#project.checker)
    const comment = commentOf(node)
    const references = new Map<string, ApiSymbol>()
    const withoutProse = code.replace(/\/\*[\s\S]*?\*\/|\/\/.*|'[^'\n]*'/g, '')
    const typeNames = withoutProse.match(/(?<![\w.])[A-Z]\w+|(?<=typeof )\w+/g) ?? []
    const linkedNames = comment.match(/(?<=\{@link )\w+/g) ?? []
    for (const name of new Set([...typeNames, ...linkedNames])) {
      const found = this.#project.checker.resolveName(name, SymbolFlags.Type | SymbolFlags.Value, node, true)
      if (found === undefined) continue
      const symbol = this.#followAlias(found.getExportSymbol())
      // A constructor's parameters are often the inner parts of a package, which applications never handle.
      const isWanted =
        node.kind !== SyntaxKind.Constructor &&
        owner.distance < MAX_DISTANCE &&
        this.#isTypeOfPackage(symbol, owner.source)
      const target = isWanted
        ? this.#add(symbol, symbol.name, owner.module, owner.distance + 1)
        : this.#symbols.get(symbol)
      if (target !== undefined && target !== owner) references.set(name, target)
    }
    return { code, comment, references }
  }

  #readInherited(symbol: CompilerSymbol): ApiSymbol['inherited'] {
    const { checker } = this.#project
    const own = this.#declarationsOf(symbol)
    const hasBase = (node: Declaration) => 'heritageClauses' in node && node.heritageClauses !== undefined
    if (!own.some((node) => hasBase(node) || node.type?.kind === SyntaxKind.IntersectionType)) return []
    if ((symbol.flags & SymbolFlags.Type) === 0) return []
    return checker.getPropertiesOfType(checker.getDeclaredTypeOfSymbol(symbol)).flatMap(({ name, declarations }) => {
      const [handle] = declarations
      if (handle?.path.includes('/node_modules/') || name.startsWith('__@')) return []
      const node = handle?.resolve(this.#project)
      if (node === undefined) return [{ name, owner: undefined }]
      if (!isPublic(node) || own.some((declaration) => contains(declaration, node))) return []
      return [{ name, owner: this.#byDeclaration.get(node.parent) }]
    })
  }

  #isTypeOfPackage(symbol: CompilerSymbol, source: string): boolean {
    if ((symbol.flags & SymbolFlags.Type) === 0) return false
    const [first] = this.#declarationsOf(symbol)
    return first !== undefined && this.#pathOf(first).startsWith(`${source.split('/', 2).join('/')}/src/`)
  }

  #followAlias(symbol: CompilerSymbol): CompilerSymbol {
    return symbol.flags & SymbolFlags.Alias ? this.#project.checker.getAliasedSymbol(symbol) : symbol
  }

  #declarationsOf(symbol: CompilerSymbol): Declaration[] {
    return symbol.declarations
      .filter(({ kind }) => KINDS.has(kind))
      .flatMap((handle) => handle.resolve(this.#project) ?? [])
  }

  #pathOf(node: Node): string {
    return relative(this.#root, node.getSourceFile().fileName).replaceAll('\\', '/')
  }
}

/** The comment of a constant is before the statement that contains its declaration. */
function commentOf(node: Node): string {
  return commentBefore(node.kind === SyntaxKind.VariableDeclaration ? node.parent.parent : node)
}

function contains(outer: Node, inner: Node): boolean {
  return outer.getSourceFile() === inner.getSourceFile() && outer.pos <= inner.pos && inner.end <= outer.end
}
