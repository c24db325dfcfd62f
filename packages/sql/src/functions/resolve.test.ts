import { expect, test } from 'vitest'
import { Evaluator, readTable } from '../expressions/testing/evaluate.ts'
import { FunctionCatalog } from './catalog.ts'

// Each line has the overloads, the arguments, and then the chosen overload with the values that it receives.
test.each(
  readTable(`
  a INT... | a INT <- 1 ==> 1 [1]
  a T | a INT... <- 1 ==> 1 [[1]]
  a ANY | a INT <- 1 ==> 1 [1]
  a DOUBLE | a T <- 1 ==> 1 [1]
  a DOUBLE | a DECIMAL <- 1 ==> 1 ["1"]
  a DECIMAL | a ANY <- 1 ==> 1 [1]
  a DATE | a ANY <- '2020' ==> 1 ["2020"]
  a DATE, b INT | a STRING, b DOUBLE <- '2020', 1 ==> 1 ["2020",1]
  CONST a INT | a DOUBLE <- ABS(1) ==> 1 [1]
  a INT, b INT..., CONST c STRING <- 1, 2, 3, 'c' ==> 0 [1,[2,3],"c"]
  a ARRAY<DECIMAL> <- ARRAY[1] ==> 0 [["1"]]
  a MAP<ANY, ANY> | a MAP<INT, ANY> <- MAP(1 := 1) ==> 1 [{}]
  a STRUCT<x ANY, y DECIMAL> <- STRUCT(y := 1, x := TRUE) ==> 0 [{"X":true,"Y":"1"}]
  a STRUCT<x DOUBLE> | a STRUCT<x INT> <- STRUCT(x := 1) ==> 1 [{"X":1}]
  a STRUCT<x INT> | a ANY <- STRUCT(y := 1) ==> 1 [{"Y":1}]
  a STRUCT<x INT> | a ANY <- STRUCT(x := 1, y := 1) ==> 1 [{"X":1,"Y":1}]
  a STRUCT<x INT> <- NULL ==> 0 [null]
  a STRUCT<x T> <- NULL ==> ambiguous-call
  a MAP<INT, T> <- NULL ==> ambiguous-call
  a MAP<T, INT> <- NULL ==> ambiguous-call
  a DECIMAL <- NULL ==> ambiguous-call
  a DECIMAL <- 1E0 ==> invalid-arguments
  a DECIMAL | a NUMBER | a UNIT | a MAP<K, V> | a STRUCT<x T> <- TRUE ==> invalid-arguments
  a ARRAY<DATE> <- ARRAY['2020'] ==> invalid-arguments
  a T, b T <- 1, TRUE ==> invalid-arguments
`),
)('resolves %s', (input, expected) => {
  const [overloads, values] = input.split(' <- ')
  const functions = new FunctionCatalog(
    overloads!.split(' | ').map((parameters, index) => ({
      kind: 'scalar',
      name: 'F',
      parameters: [parameters],
      returns: 'STRING',
      acceptsNulls: true,
      run: (...received: unknown[]) => `${index} ${JSON.stringify(received)}`,
    })),
  )
  const call = () => new Evaluator(functions).evaluate(`F(${values})`)
  if (/^\d/.test(expected)) expect(call()).toBe(expected)
  else expect(call).toThrow(expect.objectContaining({ code: expected }))
})
