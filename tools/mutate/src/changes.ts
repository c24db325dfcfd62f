import {
  type CallExpression,
  type Expression,
  isArrowFunction,
  isBinaryExpression,
  isBlock,
  isCallExpression,
  isConditionalExpression,
  isDoStatement,
  isExpressionStatement,
  isForStatement,
  isFunctionExpression,
  isIfStatement,
  isNumericLiteral,
  isObjectLiteralExpression,
  isParenthesizedExpression,
  isPrefixUnaryExpression,
  isPropertyAccessExpression,
  isPropertyAssignment,
  isReturnStatement,
  isShorthandPropertyAssignment,
  isSpreadElement,
  isStringLiteral,
  isTypeNode,
  isWhileStatement,
  type Node,
  NodeFlags,
  type SourceFile,
  type StringLiteral,
  SyntaxKind,
} from 'typescript/ast'

/** Replaces the range from `start` to `end` with `text`. */
export interface Edit {
  readonly start: number
  readonly end: number
  readonly text: string
}

type UnitKind = 'statement' | 'property' | 'condition' | 'expression'

/** A mutation. */
export interface Change extends Edit {
  /** The smallest enclosing code that can be chosen at run time. A test that never runs it cannot detect the mutation. */
  readonly unit: { readonly start: number; readonly end: number; readonly kind: UnitKind }
  /** The replacement as shown in the report. */
  readonly shown: string
}

/**
 * Lists the mutations that a test should detect, in source order. Some may not type-check. `otherOf` returns another
 * member of a string literal's union type.
 */
export function changesOf(source: SourceFile, otherOf: (node: StringLiteral) => string | undefined): Change[] {
  const finder = new ChangeFinder(source, otherOf)
  finder.visit(source)
  return finder.changes.sort((left, right) => left.start - right.start || right.end - left.end)
}

export function applyEdit(source: string, { start, end, text }: Edit): string {
  return source.slice(0, start) + text + source.slice(end)
}

class ChangeFinder {
  readonly changes: Change[] = []
  readonly #source: SourceFile
  readonly #otherOf: (node: StringLiteral) => string | undefined
  /** Conditions and their subexpressions. */
  readonly #conditions = new Set<Node>()

  constructor(source: SourceFile, otherOf: (node: StringLiteral) => string | undefined) {
    this.#source = source
    this.#otherOf = otherOf
  }

  visit(node: Node): void {
    if (isTypeNode(node) || NO_CODE.has(node.kind) || isLogging(node)) return
    if (isIfStatement(node)) this.#condition(node.expression, [true, false])
    else if (isConditionalExpression(node)) this.#condition(node.condition, [true, false])
    // An endless loop would only make the tests time out.
    else if (isWhileStatement(node) || isDoStatement(node)) this.#condition(node.expression, [false])
    else if (isForStatement(node) && node.condition !== undefined) this.#condition(node.condition, [false])
    else if (isCondition(node) && !this.#conditions.has(node)) this.#condition(node as Expression, [true, false])

    if (REMOVED.has(node.kind) && !isWholeBranch(node) && !isIdleReturn(node))
      this.#add(node, ';', 'removed', 'statement')
    if (isBinaryExpression(node)) this.#operator(node.operatorToken, node)
    else if (isCallExpression(node)) this.#call(node)
    else if (isObjectLiteralExpression(node)) {
      for (const property of node.properties) {
        const isPlain = isPropertyAssignment(property) || isShorthandPropertyAssignment(property)
        if (isPlain) this.#add(property, '...{}', 'removed', 'property')
      }
    } else this.#literal(node)

    node.forEachChild((child) => {
      const isIncrement = isForStatement(node) && child === node.incrementor
      const isName = isPropertyAssignment(node) && child === node.name
      if (!isIncrement && !isName) this.visit(child)
    })
  }

  /** Adds mutations that force a condition, and its relevant operands, to the given values. */
  #condition(node: Expression, values: readonly boolean[]): void {
    this.#conditions.add(node)
    if (isParenthesizedExpression(node)) {
      this.#condition(node.expression, values)
      return
    }
    if (isPrefixUnaryExpression(node) && node.operator === SyntaxKind.ExclamationToken) {
      const opposites = values.map((value) => !value)
      this.#condition(node.operand, opposites)
      return
    }
    const settling = isBinaryExpression(node) ? SETTLING.get(node.operatorToken.kind) : undefined
    if (settling === undefined || !isBinaryExpression(node)) {
      for (const value of values) this.#hold(node, value)
      return
    }
    // Force only the whole expression to the value that short-circuits its operator (true for `||`, false for `&&`).
    // Forcing one operand to that value would be an equivalent mutation.
    if (values.includes(settling)) this.#hold(node, settling)
    this.#condition(node.left, [!settling])
    this.#condition(node.right, [!settling])
  }

  /**
   * Forces a condition to a value. The original expression stays, to preserve type narrowing and avoid unreachable
   * code.
   */
  #hold(node: Expression, value: boolean): void {
    if (node.kind === SyntaxKind.TrueKeyword || node.kind === SyntaxKind.FalseKeyword) return
    const held = value ? '|| Boolean(1)' : '&& Boolean(0)'
    this.#add(node, `((${this.#textOf(node)}) ${held})`, String(value), 'condition')
  }

  #operator(token: Node, { left, right }: { left: Expression; right: Expression }): void {
    const other = OTHER_OPERATORS.get(token.kind)
    if (other !== undefined) this.#add(token, other)
    if (token.kind !== SyntaxKind.QuestionQuestionToken) return
    for (const side of [left, right]) this.#add(token.parent, this.#textOf(side))
  }

  /** Replaces a call with its receiver or its argument. */
  #call(node: CallExpression): void {
    const { expression, arguments: given } = node
    const isFreeze = this.#textOf(expression) === 'Object.freeze'
    if (isFreeze || this.#conditions.has(node) || isExpressionStatement(node.parent)) return
    const isMath = this.#textOf(expression).startsWith('Math.')
    if (isPropertyAccessExpression(expression) && !isMath) this.#add(node, this.#textOf(expression.expression))
    for (const argument of isMath ? given : given.slice(0, 1)) {
      const isPlain = !isSpreadElement(argument) && !isArrowFunction(argument) && !isFunctionExpression(argument)
      if (isPlain) this.#add(node, `(${this.#textOf(argument)})`, this.#textOf(argument))
    }
  }

  #literal(node: Node): void {
    if (isPrefixUnaryExpression(node) && isNumericLiteral(node.operand)) this.#add(node, '0')
    else if (isNumericLiteral(node) && !isPrefixUnaryExpression(node.parent)) {
      // Changing a large limit by one is not a bug, so use 0 instead.
      this.#add(node, Number(node.text) <= 10 ? String(Number(node.text) + 1) : '0')
    } else if (isStringLiteral(node)) {
      const other = this.#otherOf(node)
      if (other !== undefined) this.#add(node, `'${other}'`)
    } else if (!this.#conditions.has(node)) {
      if (node.kind === SyntaxKind.TrueKeyword) this.#add(node, 'false')
      if (node.kind === SyntaxKind.FalseKeyword) this.#add(node, 'true')
    }
  }

  #add(node: Node, text: string, shown = text, kind: UnitKind = 'expression'): void {
    const rangeOf = (one: Node) => ({ start: one.getStart(this.#source), end: one.end })
    let unit = OTHER_OPERATORS.has(node.kind) ? node.parent : node
    // An optional chain must stay whole, to skip all of its links.
    while (unit.parent.flags & NodeFlags.OptionalChain && unit.parent.pos === unit.pos) unit = unit.parent
    this.changes.push({ ...rangeOf(node), text, shown, unit: { ...rangeOf(unit), kind } })
  }

  #textOf(node: Node): string {
    return node.getText(this.#source)
  }
}

const NO_CODE: ReadonlySet<SyntaxKind> = new Set([
  SyntaxKind.ImportDeclaration,
  SyntaxKind.ExportDeclaration,
  SyntaxKind.InterfaceDeclaration,
  SyntaxKind.TypeAliasDeclaration,
])

const REMOVED: ReadonlySet<SyntaxKind> = new Set([
  SyntaxKind.ExpressionStatement,
  SyntaxKind.ReturnStatement,
  SyntaxKind.ThrowStatement,
  SyntaxKind.ContinueStatement,
  SyntaxKind.BreakStatement,
])

const FUNCTIONS: ReadonlySet<SyntaxKind> = new Set([
  SyntaxKind.FunctionDeclaration,
  SyntaxKind.FunctionExpression,
  SyntaxKind.ArrowFunction,
  SyntaxKind.MethodDeclaration,
  SyntaxKind.GetAccessor,
])

/** The operand value that short-circuits each logical operator. */
const SETTLING: ReadonlyMap<SyntaxKind, boolean> = new Map([
  [SyntaxKind.AmpersandAmpersandToken, false],
  [SyntaxKind.BarBarToken, true],
])

const COMPARISONS: ReadonlySet<SyntaxKind> = new Set([
  SyntaxKind.LessThanToken,
  SyntaxKind.LessThanEqualsToken,
  SyntaxKind.GreaterThanToken,
  SyntaxKind.GreaterThanEqualsToken,
  SyntaxKind.EqualsEqualsEqualsToken,
  SyntaxKind.ExclamationEqualsEqualsToken,
  SyntaxKind.InstanceOfKeyword,
  SyntaxKind.InKeyword,
])

const OTHER_OPERATORS: ReadonlyMap<SyntaxKind, string> = new Map([
  [SyntaxKind.LessThanToken, '<='],
  [SyntaxKind.LessThanEqualsToken, '<'],
  [SyntaxKind.GreaterThanToken, '>='],
  [SyntaxKind.GreaterThanEqualsToken, '>'],
  [SyntaxKind.PlusToken, '-'],
  [SyntaxKind.MinusToken, '+'],
  [SyntaxKind.AsteriskToken, '/'],
  [SyntaxKind.SlashToken, '*'],
  [SyntaxKind.PercentToken, '*'],
  [SyntaxKind.AmpersandToken, '|'],
  [SyntaxKind.BarToken, '&'],
  [SyntaxKind.LessThanLessThanToken, '>>'],
  [SyntaxKind.GreaterThanGreaterThanToken, '<<'],
  [SyntaxKind.GreaterThanGreaterThanGreaterThanToken, '<<'],
  [SyntaxKind.PlusEqualsToken, '-='],
  [SyntaxKind.MinusEqualsToken, '+='],
  [SyntaxKind.BarEqualsToken, '&='],
  [SyntaxKind.AmpersandEqualsToken, '|='],
  [SyntaxKind.BarBarEqualsToken, '='],
  [SyntaxKind.AmpersandAmpersandEqualsToken, '='],
  [SyntaxKind.QuestionQuestionEqualsToken, '='],
])

/** Whether the expression is always boolean. */
function isCondition(node: Node): boolean {
  if (isPrefixUnaryExpression(node)) return node.operator === SyntaxKind.ExclamationToken
  if (!isBinaryExpression(node)) return false
  return COMPARISONS.has(node.operatorToken.kind) || SETTLING.has(node.operatorToken.kind)
}

/** Whether the statement is the only one in its `if`. Removing it would duplicate the always-false mutation. */
function isWholeBranch(node: Node): boolean {
  const { parent } = node
  const branch = isBlock(parent) && parent.statements.length === 1 ? parent : node
  return isIfStatement(branch.parent) && branch.parent.thenStatement === branch && !branch.parent.elseStatement
}

/** Whether this is a final `return` without a value, whose removal changes nothing. */
function isIdleReturn(node: Node): boolean {
  if (!isReturnStatement(node) || !isBlock(node.parent) || !FUNCTIONS.has(node.parent.parent.kind)) return false
  const isNothing = node.expression === undefined || node.expression.getText() === 'undefined'
  return isNothing && node.parent.statements.at(-1) === node
}

/** Whether the statement only logs or notes a situation. Tests are not expected to cover logging. */
function isLogging(node: Node): boolean {
  return isExpressionStatement(node) && /^(noteSituation|[\w.#?]*logger\??\.\w+)\(/i.test(node.getText())
}
