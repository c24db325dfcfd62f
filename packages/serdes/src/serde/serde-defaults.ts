import type { DefaultsTables } from '@ottla/platform/internal/defaults'

export const serdeDefaults: DefaultsTables = {
  'safe-v1': {
    unknownProperties: { value: 'reject', risk: 'Avro and Protobuf drop a property that the schema lacks.' },
    logicalTypes: {
      value: true,
      risk: 'An Avro timestamp or decimal is misread if another version of its schema has another unit or scale.',
    },
    usesValidator: {
      value: true,
      risk: '`jsonSchema` only converts a zod schema, so its refinements and transforms do not run, and undeclared properties are written.',
    },
  },
  'safe-v2': {
    checksRegistered: {
      value: true,
      risk: '`jsonSchema` writes a value that only `coerce` or `preprocess` makes valid, although its registered schema rejects it.',
    },
  },
}
