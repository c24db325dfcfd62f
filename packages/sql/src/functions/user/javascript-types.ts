/** Derives the TypeScript types of a user's function from the SQL types that it declares. */

interface Arguments {
  BOOLEAN: boolean
  INT: number
  INTEGER: number
  BIGINT: bigint
  DOUBLE: number
  DECIMAL: string
  STRING: string
  VARCHAR: string
  BYTES: Uint8Array
  DATE: Date
  TIME: number
  TIMESTAMP: Date
  UNIT: 'MILLISECONDS' | 'SECONDS' | 'MINUTES' | 'HOURS' | 'DAYS'
}

interface Results extends Omit<Arguments, 'BIGINT' | 'DECIMAL'> {
  BIGINT: bigint | number
  DECIMAL: string | number | bigint
}

type Trim<S> = S extends ` ${infer Rest}` | `${infer Rest} ` ? Trim<Rest> : S

/** Whether every `<` and `(` in a string is closed. */
type IsClosed<S> = S extends `${string}<${infer Rest}`
  ? Rest extends `${infer Inside}>${infer After}`
    ? IsClosed<`${Inside}${After}`>
    : false
  : S extends `${string}(${infer Rest}`
    ? Rest extends `${string})${infer After}`
      ? IsClosed<After>
      : false
    : true

/** Splits a list at the commas that are not inside a nested type. */
type Split<S, Start extends string = ''> = S extends `${infer Head},${infer Rest}`
  ? IsClosed<`${Start}${Head}`> extends true
    ? [Trim<`${Start}${Head}`>, ...Split<Rest>]
    : Split<Rest, `${Start}${Head},`>
  : [Trim<`${Start}${S & string}`>]

type FieldName<F> = F extends `\`${infer Name}\` ${string}`
  ? Name
  : F extends `${infer Name} ${string}`
    ? Uppercase<Name>
    : never
type FieldType<F> = F extends `\`${string}\` ${infer Type}` ? Type : F extends `${string} ${infer Type}` ? Type : never

type ValueOf<S, Table extends Arguments | Results> = S extends keyof Table
  ? Table[S]
  : S extends `DECIMAL(${string})`
    ? Table['DECIMAL']
    : S extends `ARRAY<${infer Element}>`
      ? (ValueOf<Trim<Element>, Table> | null)[]
      : S extends `MAP<${infer Parts}>`
        ? Split<Parts> extends [infer Key, infer Item]
          ? Map<ValueOf<Key, Table> | null, ValueOf<Item, Table> | null>
          : never
        : S extends `STRUCT<${infer Fields}>`
          ? { [F in Split<Fields>[number] as FieldName<F>]: ValueOf<Trim<FieldType<F>>, Table> | null }
          : unknown

type ArgumentOf<P, Null> = P extends `CONST ${infer Rest}`
  ? ArgumentOf<Rest, Null>
  : P extends `${string} ${infer Type}...`
    ? (ValueOf<Trim<Type>, Arguments> | Null)[]
    : P extends `${string} ${infer Type}?`
      ? ValueOf<Trim<Type>, Arguments> | Null | undefined
      : ValueOf<Trim<FieldType<P>>, Arguments> | Null

/** The JavaScript arguments for a list of parameters. */
export type ArgumentsOf<P extends readonly string[], AcceptsNulls extends boolean> = {
  -readonly [I in keyof P]: ArgumentOf<P[I], AcceptsNulls extends true ? null : never>
}

/** The JavaScript arguments for the parameters that are marked CONST. */
export type ConstantsOf<P> = P extends readonly [infer First, ...infer Rest]
  ? First extends `CONST ${string}`
    ? [ArgumentOf<First, never>, ...ConstantsOf<Rest>]
    : ConstantsOf<Rest>
  : []

/** The JavaScript values that a function may return for a SQL type. */
export type ResultOf<R extends string> = ValueOf<R, Results> | null | undefined
