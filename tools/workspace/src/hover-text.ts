/** Asks the compiler which public names and members would show no text in an editor. */
import { type Node, SyntaxKind } from 'typescript/ast'
import { API, type Checker, type Symbol as Member, SymbolFlags, type Type } from 'typescript/sync'

export interface Undocumented {
  /** The name, after that of the public type through which it was reached. */
  readonly name: string
  readonly problem: 'has no text' | 'is internal'
  readonly file: string
  readonly position: number
}

export const DOCUMENTED_MODULES = [
  ...['client', 'serdes', 'streams', 'streams/testing', 'streams/rest', 'streams/workers'],
  ...['connect', 'connect/testing', 'testing'],
].map((name) => `@ottla/${name}`)

/** Other packages' types, and the protocol's messages, whose fields Kafka's schemas describe. */
const isForeign = (file: string) =>
  !/\/(packages|@ottla)\/(client|serdes|streams|connect|testing)\/(src|dist)\//.test(file)

/**
 * Checks the exports of `entryFile`, their members, and the members of the types in their signatures. An editor shows
 * those too, whether or not they are exported.
 */
export function findUndocumented(configFile: string, entryFile: string): Undocumented[] {
  const api = new API({ cwd: process.cwd() })
  try {
    const { checker } = api.createSnapshot({ openProjects: [configFile] }).getConfiguredProject(configFile)!
    const walk = new Walk(checker)
    for (const alias of checker.getExportsOfModule(checker.getSymbolOfSourceFile(entryFile)!)) {
      const symbol = checker.getAliasedSymbol(alias)
      if (checker.isUnknownSymbol(symbol)) throw new Error(`the export ${alias.name} cannot be resolved`)
      walk.visitExport(symbol)
    }
    return walk.finish()
  } finally {
    api.close()
  }
}

/** A method's own comment describes a result whose type is written out in its signature. */
function isInReturnType(node: Node): boolean {
  const { parent } = node
  if (parent === undefined) return false
  const isMethod = parent.kind === SyntaxKind.MethodDeclaration || parent.kind === SyntaxKind.MethodSignature
  return isMethod ? (parent as { type?: Node }).type === node : isInReturnType(parent)
}

class Walk {
  readonly #checker: Checker
  readonly #found: Undocumented[] = []
  readonly #seenTypes = new Set<number>()
  readonly #seenDeclarations = new Set<string>()
  /** Breadth first, so that a finding is named after the shortest path to it. */
  readonly #queue: [Type, string][] = []

  constructor(checker: Checker) {
    this.#checker = checker
  }

  visitExport(symbol: Member): void {
    if (!this.#check(symbol, symbol.name)) return
    if (symbol.flags & SymbolFlags.Type) this.#add(this.#checker.getDeclaredTypeOfSymbol(symbol), symbol.name)
    if (symbol.flags & SymbolFlags.Value) this.#add(this.#checker.getTypeOfSymbol(symbol), symbol.name)
  }

  finish(): Undocumented[] {
    for (const [type, path] of this.#queue) this.#visit(type, path)
    return this.#found
  }

  #add(type: Type | undefined, path: string): void {
    if (type === undefined || this.#seenTypes.has(type.id)) return
    this.#seenTypes.add(type.id)
    this.#queue.push([type, path])
  }

  #visit(type: Type, path: string): void {
    if (type.isUnionType() || type.isIntersectionType()) {
      for (const part of type.getTypes()) this.#add(part, path)
      return
    }
    if (!type.isObjectType()) return
    if (type.isTypeReference()) for (const argument of this.#checker.getTypeArguments(type)) this.#add(argument, path)
    // Instantiations share their declarations, and a fluent API has infinitely many.
    if (type.isTypeReference() && type.getTarget().id !== type.id) {
      this.#add(type.getTarget(), path)
      return
    }
    const file = type.getSymbol()?.declarations[0]?.path
    if (file !== undefined && isForeign(file) && !type.isMappedType()) return
    for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      if (!this.#isNew(signature.declaration, 'signature')) continue
      // Applications get most classes from the client, and never see their constructors' parts.
      if (!signature.isConstruct || CONSTRUCTED.test(path))
        for (const parameter of signature.getParameters()) this.#add(this.#checker.getTypeOfSymbol(parameter), path)
      this.#add(signature.getReturnType(), path)
    }
    for (const member of type.getProperties()) {
      const name = `${path}.${member.name}`
      if (this.#check(member, name)) this.#add(this.#checker.getTypeOfSymbol(member), name)
    }
  }

  /** Notes a missing text. Returns whether the symbol is new and public, so that its type must be checked too. */
  #check(symbol: Member, name: string): boolean {
    const [declaration] = symbol.declarations
    if (declaration === undefined || isForeign(declaration.path) || /^(#|__[#@])/.test(symbol.name)) return false
    if (!this.#isNew(declaration, 'member')) return false
    const tags = this.#checker.getJsDocTagsOfSymbol(symbol).map((tag) => tag.name)
    const note = (problem: Undocumented['problem']) => {
      const node = declaration.resolve()!
      this.#found.push({ name, problem, file: declaration.path, position: node.getStart() })
    }
    if (tags.includes('internal')) {
      note('is internal')
      return false
    }
    if (this.#checker.getDocumentationCommentOfSymbol(symbol) === '' && !tags.includes('deprecated')) {
      const node = declaration.resolve()!
      if (/^(private|protected)\b/.test(node.getText())) return false
      if (isInReturnType(node)) return true
      // An entry of a settings table has its description as data, from which the option types are generated.
      if (this.#checker.getTypeOfSymbol(symbol).getSymbol()?.name === 'ClientSetting') return false
      note('has no text')
    }
    return true
  }

  #isNew(declaration: { readonly path: string; readonly index: number } | undefined, role: string): boolean {
    const key = `${role} ${declaration?.path} ${declaration?.index}`
    if (declaration === undefined || this.#seenDeclarations.has(key)) return false
    this.#seenDeclarations.add(key)
    return true
  }
}

const CONSTRUCTED =
  /^(RegistryClient|KafkaStreams|StreamsBuilder|StreamsWorkers|Topology|TopologyTestDriver|MockProcessorContext)$/
