import type { Step } from '../recorded.ts'
import type { Dice } from './dice.ts'

export interface TopologyTraits {
  /** The time unit of the program. Every duration is a small multiple of it. */
  readonly unitMs: number
  /** Whether Kafka uses RocksDB stores, which are slow to open but required for versioned stores. */
  readonly isOnDisk: boolean
}

type Options = Record<string, unknown>

/** Generates the steps of a random program. Every stream and table that a method returns has string keys and values. */
export class RandomTopology {
  readonly steps: Step[] = []
  readonly #dice: Dice
  readonly #traits: TopologyTraits
  readonly #streams: string[] = []
  readonly #tables: string[] = []

  constructor(dice: Dice, traits: TopologyTraits) {
    this.#dice = dice
    this.#traits = traits
    for (let count = dice.pick(1, 1, 1, 2); count > 0; count--) {
      const depth = dice.pick(1, 2, 2, 3)
      const result = dice.chance(50) ? this.#newStream(depth) : this.#add('toStream', this.#newTable(depth))
      this.#add('to', result, { topic: `out${count}` })
    }
  }

  #add(op: string, on: string | undefined, options: Options = {}): string {
    const as = `s${this.steps.length}`
    this.steps.push({ op, ...(on !== undefined && { on }), as, ...options })
    return as
  }

  #name(prefix: string): string {
    return `${prefix}${this.steps.length}`
  }

  #ms(min: number, max: number): number {
    return this.#dice.integer(min, max) * this.#traits.unitMs
  }

  #graceMs(): number {
    return this.#dice.chance(40) ? 0 : this.#ms(1, 8)
  }

  /** Returns a stream, sometimes reusing an earlier one so that programs have diamonds and self-joins. */
  #stream(depth: number): string {
    if (this.#streams.length > 0 && this.#dice.chance(15)) return this.#dice.pick(...this.#streams)
    const stream = this.#newStream(depth)
    this.#streams.push(stream)
    return stream
  }

  #table(depth: number): string {
    if (this.#tables.length > 0 && this.#dice.chance(15)) return this.#dice.pick(...this.#tables)
    const table = this.#newTable(depth)
    this.#tables.push(table)
    return table
  }

  #newStream(depth: number): string {
    if (depth <= 0) return this.#add('stream', undefined, { topic: this.#name('in') })
    const dice = this.#dice
    const input = () => this.#stream(depth - 1)
    const lookup = () => ({ op: dice.pick('join', 'leftJoin'), joiner: dice.pick('pair', 'pair', 'nullOnDel') })
    return dice.pick(
      () => this.#stateless(input()),
      () => this.#stateless(input()),
      () => this.#process(input()),
      () => this.#add('merge', input(), { other: this.#newStream(depth - 2) }),
      () => this.#add('toStream', this.#table(depth - 1)),
      () => this.#add('toStream', this.#windowedTable(depth), { fn: 'windowKey' }),
      () => this.#add('toStream', this.#windowedTable(depth), { fn: 'windowKey' }),
      () => this.#add('toStream', this.#windowedTable(depth), { fn: 'windowKey' }),
      () => this.#joinStreams(depth),
      () => this.#joinStreams(depth),
      () => this.#add('join', input(), { other: this.#table(depth - 1), ...lookup() }),
      () => {
        if (this.#traits.isOnDisk) {
          const other = this.#add('table', undefined, { topic: this.#name('in'), store: this.#versionedStore() })
          return this.#add('join', input(), { other, joined: { graceMs: this.#ms(0, 5) }, ...lookup() })
        }
        const other = this.#add('globalTable', undefined, { topic: this.#name('in'), store: { name: this.#name('g') } })
        return this.#add('join', input(), { other, by: dice.pick('key', 'firstWord', 'secondWord'), ...lookup() })
      },
    )()
  }

  #stateless(on: string): string {
    const dice = this.#dice
    const [op, ...functions] = dice.pick(
      [dice.pick('filter', 'filterNot'), 'longerThan3', 'startsWithA', 'notNull'],
      ['mapValues', 'upper', 'nullIfDel', 'keyAndValue', 'secondWord'],
      ['flatMapValues', 'words'],
      ['selectKey', 'firstWord', 'secondWord', 'firstLetter'],
      ['map', 'swap'],
      ['flatMap', 'wordPairs'],
      ['repartition'],
    )
    return this.#add(op!, on, functions.length === 0 ? {} : { fn: dice.pick(...functions) })
  }

  #process(input: string): string {
    const dice = this.#dice
    if (dice.chance(30)) return this.#add('process', input, { processor: dice.pick('twice', 'addHeader') })
    // Repartition first to drop null keys, which stores reject.
    const on = this.#add('repartition', this.#add('selectKey', input, { fn: 'key' }))
    const retentionMs = this.#ms(5, 20)
    const [processor, builder, more] = dice.pick<[string, string, Options]>(
      ['lastInStore', 'keyValue', {}],
      ['headersOps', 'timestampedKeyValueWithHeaders', {}],
      ['windowPut', 'window', { retentionMs, windowMs: this.#ms(1, 5), retainDuplicates: dice.chance(30) }],
      ['sessionPut', 'session', { retentionMs }],
    )
    const name = this.#name('store')
    const kind = this.#traits.isOnDisk ? 'persistent' : 'inMemory'
    const ownStores = [{ name, kind, builder, caching: dice.chance(30), ...more }]
    const times = { back: this.#ms(0, 9), ahead: this.#ms(0, 9), length: this.#ms(0, 4) }
    return this.#add('process', on, { processor, use: name, ownStores, ...times })
  }

  #joinStreams(depth: number): string {
    const dice = this.#dice
    const windows = {
      sizeMs: dice.chance(20) ? 0 : this.#ms(1, 6),
      graceMs: this.#graceMs(),
      ...(dice.chance(30) && { [dice.pick('beforeMs', 'afterMs')]: this.#ms(0, 6) }),
    }
    const [on, other] = [this.#stream(depth - 1), this.#stream(depth - 2)]
    return this.#add(dice.pick('join', 'leftJoin', 'outerJoin'), on, { other, windows })
  }

  #newTable(depth: number): string {
    const dice = this.#dice
    if (depth <= 0) return this.#add('table', undefined, { topic: this.#name('in'), ...this.#optionalStore() })
    const input = () => this.#table(depth - 1)
    const join = (op: string, options: Options) => {
      const [on, other] = [input(), this.#table(depth - dice.integer(1, 2))]
      const joiner = dice.pick('pair', 'pair', 'nullOnDel')
      return this.#add(op, on, { other, joiner, ...options, ...this.#optionalStore() })
    }
    const byKey = () => join(dice.pick('join', 'leftJoin', 'outerJoin'), {})
    const byForeignKey = () =>
      join(dice.pick('join', 'leftJoin'), { foreignKey: dice.pick('firstWord', 'secondWord', 'firstLetter') })
    return dice.pick(
      () => this.#add('toTable', this.#stream(depth - 1), this.#optionalStore()),
      () => this.#mapTable(input(), () => this.#optionalStore()),
      () => this.#mapTable(input(), () => this.#optionalStore()),
      () => this.#aggregate(this.#group(depth - 1), {}),
      () => this.#add('aggregate', this.#cogroup(depth - 1), { initializer: 'dot', store: this.#store() }),
      () => this.#regroup(dice.chance(85) ? input() : this.#windowedTable(depth - 1)),
      () => (this.#traits.isOnDisk ? byKey() : this.#suppress(input())),
      byKey,
      byKey,
      byForeignKey,
      byForeignKey,
    )()
  }

  #mapTable(on: string, store: () => Options): string {
    const dice = this.#dice
    return dice.chance(50)
      ? this.#add(dice.pick('filter', 'filterNot'), on, { fn: dice.pick('longerThan3', 'startsWithA'), ...store() })
      : this.#add('mapValues', on, { fn: dice.pick('upper', 'nullIfDel', 'secondWord', 'wrap'), ...store() })
  }

  #suppress(on: string): string {
    const buffer = this.#dice.chance(30) ? { maxRecords: this.#dice.integer(1, 3), whenFull: 'emitEarly' } : {}
    return this.#add('suppress', on, { until: 'timeLimit', limitMs: this.#ms(0, 8), buffer })
  }

  #group(depth: number): string {
    const [on, serdes] = [this.#stream(depth), { key: 'string', value: 'string' }]
    if (this.#dice.chance(70)) return this.#add('groupByKey', on, serdes)
    return this.#add('groupBy', on, { fn: this.#dice.pick('firstWord', 'secondWord'), ...serdes })
  }

  #cogroup(depth: number): string {
    const [first, group] = [this.#group(depth), this.#group(depth - 1)]
    return this.#add('cogroup', this.#add('cogroup', first, { adder: 'append' }), { group, adder: 'remove' })
  }

  #regroup(table: string): string {
    const dice = this.#dice
    const fn = dice.pick('firstWord', 'secondWord', 'firstLetter')
    const on = this.#add('groupBy', table, { fn, key: 'string', value: 'string' })
    const store = this.#store()
    if (dice.chance(30)) return this.#count(on, store)
    if (dice.chance(40)) return this.#add('reduce', on, { adder: 'plus', subtractor: 'minus', store })
    const adder = dice.pick('append', 'appendOrNull')
    return this.#add('aggregate', on, { initializer: 'dot', adder, subtractor: 'remove', store })
  }

  #aggregate(on: string, storeOptions: Options): string {
    const dice = this.#dice
    const store = { ...this.#store(), ...storeOptions }
    if (dice.chance(25)) return this.#count(on, store)
    if (dice.chance(35)) return this.#add('reduce', on, { fn: dice.pick('plus', 'last', 'toNullOnDel'), store })
    const adder = dice.pick('append', 'append', 'appendOrNull')
    return this.#add('aggregate', on, { initializer: 'dot', adder, merger: 'join', store })
  }

  #count(on: string, store: Options): string {
    return this.#add('mapValues', this.#add('count', on, { store }), { fn: 'text' })
  }

  /** Adds a table with windowed string keys. */
  #windowedTable(depth: number): string {
    const dice = this.#dice
    const size = dice.integer(2, 8)
    const sizeMs = size * this.#traits.unitMs
    const windows = dice.pick<Options>(
      { type: 'tumbling', sizeMs },
      { type: 'hopping', sizeMs, advanceMs: this.#ms(Math.ceil(size / 3), size) },
      { type: 'sliding', differenceMs: sizeMs },
      { type: 'session', gapMs: sizeMs },
    )
    const isCogrouped = dice.chance(15)
    const grouped = isCogrouped ? this.#cogroup(depth - 1) : this.#group(depth - 1)
    let on = this.#add('windowedBy', grouped, { ...windows, graceMs: this.#graceMs() })
    if (!isCogrouped && dice.chance(35)) on = this.#add('emitStrategy', on, { type: 'onWindowClose' })
    const retention = dice.chance(40) ? { retentionMs: this.#ms(24, 60) } : {}
    let table = isCogrouped
      ? this.#add('aggregate', on, { initializer: 'dot', merger: 'join', store: { ...this.#store(), ...retention } })
      : this.#aggregate(on, retention)
    if (dice.chance(15)) table = this.#mapTable(table, () => ({}))
    if (dice.chance(25)) return this.#add('suppress', table, { until: 'windowCloses', buffer: {} })
    return dice.chance(10) ? this.#suppress(table) : table
  }

  #store(): Options {
    const dice = this.#dice
    return {
      key: 'string',
      ...(dice.chance(70) && { name: this.#name('store') }),
      ...(dice.chance(25) && { caching: false }),
    }
  }

  #versionedStore(): Options {
    return { supplier: { kind: 'persistentVersionedKeyValue', name: this.#name('store'), historyMs: this.#ms(5, 20) } }
  }

  #optionalStore(): Options {
    if (this.#traits.isOnDisk && this.#dice.chance(35)) return { store: this.#versionedStore() }
    return this.#dice.chance(40) ? { store: this.#store() } : {}
  }
}
