import type { Change } from './changes.ts'

/** Returns the source with all of its mutations, each behind a switch that `bin/setup.js` controls by its index. */
export function addSwitches(source: string, changes: readonly (readonly [number, Change])[]): string {
  const insertions = changes
    .toSorted(([, left], [, right]) => left.unit.start - right.unit.start || right.unit.end - left.unit.end)
    .flatMap(([index, change], rank) => {
      const [before, after] = wrap(source, change, index)
      // At one position, inner switches close first, and then outer switches open first.
      return [
        { position: change.unit.start, text: before, order: rank + 1 },
        { position: change.unit.end, text: after, order: -rank },
      ]
    })
    .sort((left, right) => right.position - left.position || right.order - left.order)
  return insertions.reduce((code, { position, text }) => code.slice(0, position) + text + code.slice(position), source)
}

function wrap(source: string, { unit, start, end, text, shown }: Change, index: number): [string, string] {
  const isOn = `globalThis.mutations.isOn(${index})`
  switch (unit.kind) {
    case 'statement':
      return [`{ if (!${isOn}) { `, ' } }']
    case 'property':
      return [`...(${isOn} ? {} : { `, ' })']
    case 'condition':
      return [`globalThis.mutations.hold(${index}, ${shown}, `, ')']
    case 'expression': {
      const mutated = source.slice(unit.start, start) + text + source.slice(end, unit.end)
      // Plain parentheses at the start of a line would continue the previous statement.
      return [`globalThis.mutations.pass(${isOn} ? (${mutated}) : `, ')']
    }
  }
}
