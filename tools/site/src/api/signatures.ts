import { type Node, SyntaxKind } from 'typescript/unstable/ast'
import { type Checker, ModifierFlags, NodeBuilderFlags, type Type } from 'typescript/unstable/sync'
import { commentBefore, isInternal } from './doc-comment.ts'

/** The parts that a declaration can have, whatever its kind. */
export interface Declaration extends Node {
  readonly name?: Node
  readonly type?: Declaration
  readonly body?: Node
  readonly initializer?: Declaration
  readonly members?: readonly Declaration[]
  readonly properties?: readonly Declaration[]
  readonly modifierFlags?: ModifierFlags
}

/** Returns a declaration as it is written, without its implementation, and with the type that the compiler infers. */
export function printSignature(node: Declaration, checker: Checker): string {
  const { text } = node.getSourceFile()
  const start = node.getStart()
  const indent = /^ */.exec(text.slice(text.lastIndexOf('\n', start) + 1, start))![0]
  const upTo = (end: number) =>
    text
      .slice(start, end)
      .replaceAll(`\n${indent}`, '\n')
      .replace(/^ *\/\/ biome-ignore.*\n/gm, '')
      .replace(/^((export|declare|override|async) )+/, '')
      .replace(/\s*[{=;]?\s*$/, '')
  const print = (type: Type | undefined) =>
    type === undefined ? 'unknown' : checker.typeToString(type, node, TYPE_FORMAT)

  switch (node.kind) {
    case SyntaxKind.ClassDeclaration:
    case SyntaxKind.InterfaceDeclaration:
      return upTo((node.members as unknown as Node).pos)
    case SyntaxKind.VariableDeclaration:
    case SyntaxKind.BindingElement: {
      const name = `const ${node.name?.getText()}`
      if (node.type !== undefined) return `const ${upTo(node.type.end)}`
      return membersOf(node).length > 0 ? `${name}: { … }` : `${name}: ${print(checker.getTypeAtLocation(node.name!))}`
    }
    case SyntaxKind.PropertyDeclaration:
      if (node.type !== undefined) return upTo(node.type.end)
      return `${upTo(node.name!.end)}: ${print(checker.getTypeAtLocation(node.name!))}`
    case SyntaxKind.PropertyAssignment:
    case SyntaxKind.ShorthandPropertyAssignment: {
      const isLiteral = node.initializer !== undefined && LITERALS.has(node.initializer.kind)
      return isLiteral ? upTo(node.end) : `${upTo(node.name!.end)}: ${print(checker.getTypeAtLocation(node.name!))}`
    }
    default: {
      const head = upTo(node.body?.pos ?? node.end)
      if (node.body === undefined || node.type !== undefined || !RETURNING.has(node.kind)) return head
      const signature = checker.getSignatureFromDeclaration(node)
      return `${head}: ${print(signature && checker.getReturnTypeOfSignature(signature))}`
    }
  }
}

const TYPE_FORMAT =
  NodeBuilderFlags.NoTruncation |
  NodeBuilderFlags.UseAliasDefinedOutsideCurrentScope |
  NodeBuilderFlags.UseSingleQuotesForStringLiteralType
const LITERALS = new Set([SyntaxKind.StringLiteral, SyntaxKind.NumericLiteral])
const RETURNING = new Set([SyntaxKind.FunctionDeclaration, SyntaxKind.MethodDeclaration, SyntaxKind.GetAccessor])
const NOT_MEMBERS = new Set([SyntaxKind.ClassStaticBlockDeclaration, SyntaxKind.SemicolonClassElement])

/** Lists the public members of a class or an interface, or the properties of a constant that is an object literal. */
export function membersOf(node: Declaration): Declaration[] {
  let members = node.kind === SyntaxKind.EnumDeclaration ? [] : (node.members ?? [])
  if (node.kind === SyntaxKind.VariableDeclaration && node.type === undefined) {
    let value = node.initializer
    while (value?.kind === SyntaxKind.AsExpression || value?.kind === SyntaxKind.SatisfiesExpression) {
      value = (value as Declaration & { expression: Declaration }).expression
    }
    // If the object spreads another one, only its type shows all properties.
    const hasSpread = value?.properties?.some(({ kind }) => kind === SyntaxKind.SpreadAssignment)
    members = hasSpread ? [] : (value?.properties ?? [])
  }
  return members.filter((member) => !NOT_MEMBERS.has(member.kind) && isPublic(member))
}

export function isPublic(member: Declaration): boolean {
  const isPrivate = ((member.modifierFlags ?? 0) & (ModifierFlags.Private | ModifierFlags.Protected)) !== 0
  return !isPrivate && member.name?.kind !== SyntaxKind.PrivateIdentifier && !isInternal(commentBefore(member))
}

export function memberName(member: Declaration): string {
  if (member.name !== undefined) return member.name.getText().replace(/^'(.*)'$/, '$1')
  if (member.kind === SyntaxKind.IndexSignature) return '[key]'
  return member.kind === SyntaxKind.CallSignature ? '()' : 'constructor'
}

/** Removes the implementation of an overloaded function, because callers cannot use its signature. */
export function withoutImplementation(nodes: Declaration[]): Declaration[] {
  const isOverloaded = (node: Declaration) =>
    nodes.some((other) => other.kind === node.kind && other.body === undefined)
  return nodes.filter((node) => node.body === undefined || !isOverloaded(node))
}
