import { type Context, createContext, Script } from 'node:vm'
import { RE2JS, RE2JSException } from 're2js'
import { JavaFormatError } from '../format-error.ts'
import { expandedSize } from './expanded-size.ts'
import { JavaPattern, type PatternMatch } from './java-pattern.ts'
import { MAX_PATTERN_LENGTH, MAX_PROGRAM_SIZE } from './linear-regex.ts'
import { translateToRe2 } from './re2-syntax.ts'

export { expandReplacement, type PatternMatch } from './java-pattern.ts'

/** A search that takes at most this many steps in the worst case runs without a timer, which would take longer to start. */
const UNTIMED_STEPS = 1_000_000

/** The number of steps that `onWork` reports for a millisecond of a timed search. */
const STEPS_PER_MS = 100_000

/** Starting the timer takes about this long, which a clock with full milliseconds does not show. */
const MIN_TIMED_MS = 0.1

/** The number of steps that `onWork` reports for compiling one character or instruction. */
const COMPILATION_STEPS = 1000

export interface BoundedPatternOptions {
  /** The longest time for one call of `find`. */
  readonly timeoutMs: number
  /** The clock, in milliseconds, by which the work of a search with a timer is measured. */
  readonly now: () => number
  /** Receives an estimate of the matching steps that were done. It may throw to end the search. */
  readonly onWork?: (steps: number) => void
}

/**
 * A `java.util.regex.Pattern` that cannot block the process. RE2/J finds each match in linear time. A pattern that needs
 * backtracking, such as one with lookaround or a backreference, runs as a `JavaPattern`. Both have a time limit.
 *
 * @example
 * new BoundedPattern('(\\d+)-(\\d+)', { timeoutMs: 100, now: Date.now }).find('10-20, 30-40', Infinity).map((match) => match[2]) // ['20', '40']
 */
export class BoundedPattern {
  readonly #pattern: string
  readonly #options: BoundedPatternOptions
  /** Matches the texts in which Java sees a line end for `$` or `^` and RE2 does not. */
  readonly #unsupportedText: RegExp | undefined
  /** The work of compiling, which the first search reports, so that `onWork` cannot make the constructor throw. */
  #unreportedSteps: number
  #linear: RE2JS | undefined
  #backtracking: JavaPattern | undefined

  /** @throws JavaFormatError if the pattern is not valid, not supported or too long. */
  constructor(pattern: string, options: BoundedPatternOptions) {
    if (pattern.length > MAX_PATTERN_LENGTH) {
      throw new JavaFormatError(
        `a pattern may have ${MAX_PATTERN_LENGTH} characters, and this one has ${pattern.length}`,
      )
    }
    this.#pattern = pattern
    this.#options = options
    if (/^\(\?[is]*m/.test(pattern)) this.#unsupportedText = /[\r\u0085\u2028\u2029]|\n$|^$/
    else if (pattern.includes('$')) this.#unsupportedText = /[\n\r\u0085\u2028\u2029]$/
    this.#linear = compileLinear(pattern)
    if (this.#linear === undefined) this.#backtracking = new JavaPattern(pattern)
    this.#unreportedSteps = COMPILATION_STEPS * (pattern.length + (this.#linear?.programSize() ?? 0))
  }

  /**
   * Returns the first matches, like repeated calls of `Matcher.find`.
   * @throws JavaFormatError if the search takes too long.
   */
  find(text: string, maxCount: number): PatternMatch[] {
    const compilationSteps = this.#unreportedSteps
    this.#unreportedSteps = 0
    this.#options.onWork?.(compilationSteps)
    const linear = this.#unsupportedText?.test(text) ? undefined : this.#linear
    if (linear === undefined) return this.#timing(() => this.#findByBacktracking(text, maxCount))
    const stepsPerMatch = linear.programSize() * (text.length + 1)
    if (stepsPerMatch * Math.min(maxCount, text.length + 1) > UNTIMED_STEPS) {
      return this.#timing(() => findLinear(linear, text, maxCount))
    }
    const matches = findLinear(linear, text, maxCount)
    this.#options.onWork?.(stepsPerMatch * (matches.length + 1))
    return matches
  }

  #findByBacktracking(text: string, maxCount: number): PatternMatch[] {
    this.#backtracking ??= new JavaPattern(this.#pattern)
    const matches: PatternMatch[] = []
    for (const match of this.#backtracking.findAll(text)) {
      if (matches.push(match) >= maxCount) break
    }
    return matches
  }

  #timing(search: () => PatternMatch[]): PatternMatch[] {
    const { timeoutMs, now, onWork } = this.#options
    const startMs = now()
    const matches = runWithTimeout(search, timeoutMs)
    // The timeout can interrupt RE2/J while it updates its caches, so the pattern is compiled again.
    if (matches === undefined) this.#linear &&= compileLinear(this.#pattern)
    onWork?.(Math.ceil(Math.max(now() - startMs, MIN_TIMED_MS) * STEPS_PER_MS))
    if (matches !== undefined) return matches
    throw new JavaFormatError(
      `the search for ${JSON.stringify(this.#pattern.slice(0, 100))} took more than ${timeoutMs} ms`,
    )
  }
}

function compileLinear(pattern: string): RE2JS | undefined {
  const source = translateToRe2(pattern)
  if (source === undefined || expandedSize(source) > MAX_PROGRAM_SIZE) return undefined
  try {
    return RE2JS.compile(source)
  } catch (error) {
    if (error instanceof RE2JSException) return undefined
    throw error
  }
}

function findLinear(regex: RE2JS, text: string, maxCount: number): PatternMatch[] {
  const matcher = regex.matcher(text)
  const names = Object.entries(regex.namedGroups() as Record<string, number>)
  const matches: PatternMatch[] = []
  while (matches.length < maxCount && matcher.find()) {
    const match: [string, ...(string | undefined)[]] = [matcher.group(0) ?? '']
    for (let group = 1; group <= regex.groupCount(); group++) match.push(matcher.group(group) ?? undefined)
    const groups =
      names.length === 0 ? undefined : Object.fromEntries(names.map(([name, group]) => [name, match[group]]))
    matches.push(Object.assign(match, { index: matcher.start(), groups }))
  }
  return matches
}

let runner: { readonly script: Script; readonly context: Context } | undefined

/** Returns undefined after a timeout. Only a script's timeout can interrupt a running regular expression. */
function runWithTimeout<T>(run: () => T, timeoutMs: number): T | undefined {
  runner ??= { script: new Script('run()'), context: createContext({}) }
  const { script, context } = runner
  context.run = run
  try {
    return script.runInContext(context, { timeout: timeoutMs })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return undefined
    throw error
  } finally {
    context.run = undefined
  }
}
