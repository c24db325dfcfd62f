import type { DefaultsTables } from '@ottla/connect'

const changes = {
  'event.processing.failure.handling.mode': { value: 'fail', risk: 'A change that cannot be converted is skipped.' },
}

/** A value that cannot be converted is a gap, which a user can acknowledge. With the mode `fail`, no restart would pass it. */
const rows = {
  ...changes,
  'skipped.operations': { value: 'none', risk: 'Copies miss the skipped changes, such as truncations.' },
  'decimal.handling.mode': { value: 'precise', risk: 'Decimals are rounded.', alsoSafe: ['string'] },
}

const CUTS_TIMES = 'Times are cut to milliseconds.'

export const postgresDefaults: DefaultsTables = {
  'safe-v1': {
    ...rows,
    'include.unknown.datatypes': { value: true, risk: 'Columns of types without a mapping are left out.' },
    'interval.handling.mode': { value: 'string', risk: 'Months become an average number of days.' },
    'time.precision.mode': { value: 'adaptive', risk: CUTS_TIMES, alsoSafe: ['adaptive_time_microseconds'] },
    'slot.drop.on.stop': { value: false, risk: 'The changes during a stop are lost.' },
  },
}

export const binlogDefaults: DefaultsTables = {
  'safe-v1': {
    ...rows,
    'bigint.unsigned.handling.mode': { value: 'precise', risk: 'Values from 2^63 become negative.' },
    'time.precision.mode': { value: 'adaptive_time_microseconds', risk: CUTS_TIMES },
    'inconsistent.schema.handling.mode': { value: 'fail', risk: 'Rows without a known schema are skipped.' },
  },
}

export const mongodbDefaults: DefaultsTables = {
  'safe-v1': {
    ...changes,
    'cursor.oversize.handling.mode': { value: 'fail', risk: 'Large changes are skipped.', alsoSafe: ['split'] },
    'collection.drop.handling.mode': { value: 'fail', risk: 'Copies keep the documents of a dropped collection.' },
  },
}
