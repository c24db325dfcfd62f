import type { Step } from '../recorded.ts'
import type { Trial } from './random-program.ts'

/** Minimizes a program by removing steps, settings and input records for as long as `stillDiffers` returns true. */
export async function shrink(trial: Trial, stillDiffers: (trial: Trial) => Promise<boolean>): Promise<Trial> {
  let smallest = trial
  for (let hasShrunk = true; hasShrunk;) {
    hasShrunk = false
    for (let index = 0; index < simplifications(smallest).length;) {
      const candidate = simplifications(smallest)[index]!
      if (await stillDiffers(candidate)) [smallest, hasShrunk] = [candidate, true]
      else index++
    }
  }
  return smallest
}

const OPTIONAL_SETTINGS = ['dsl.store.format', 'topology.optimization']
/** Operations that can be removed, because their output is the same kind of stream or table as their input. */
const SKIPPABLE = /^(filter|filterNot|mapValues|flatMapValues|selectKey|map|flatMap|process|suppress|merge|.*[jJ]oin)$/

function simplifications(trial: Trial): Trial[] {
  const { program, config, input } = trial
  const sinks = program.filter(({ op }) => op === 'to')
  const programs = [
    ...(sinks.length > 1 ? sinks.map((sink) => program.filter((step) => step !== sink)) : []),
    ...program.filter((step) => SKIPPABLE.test(step.op) && step.fn !== 'text').map((step) => skip(program, step)),
  ]
  return [
    ...programs.map((steps) => withProgram(trial, steps)),
    ...OPTIONAL_SETTINGS.filter((name) => name in config).map((name) => {
      const { [name]: _removed, ...rest } = config
      return { ...trial, config: rest }
    }),
    ...input.map((_, index) => ({ ...trial, input: input.toSpliced(input.length - 1 - index, 1) })),
  ]
}

function skip(program: readonly Step[], skipped: Step): Step[] {
  const relink = ([option, value]: [string, unknown]) => [option, value === skipped.as ? skipped.on : value]
  return program
    .filter((step) => step !== skipped)
    .map((step) => Object.fromEntries(Object.entries(step).map(relink)) as Step)
}

/** Drops the steps that no sink needs, and their input. */
function withProgram(trial: Trial, steps: readonly Step[]): Trial {
  const needed = new Set<unknown>()
  for (const { op, as, on, other, group } of steps.toReversed()) {
    if (op === 'to' || needed.has(as)) for (const name of [as, on, other, group]) needed.add(name)
  }
  const program = steps.filter(({ as }) => needed.has(as))
  const topics = new Set([undefined, ...program.map(({ topic }) => topic)])
  return { ...trial, program, input: trial.input.filter(({ topic }) => topics.has(topic)) }
}
