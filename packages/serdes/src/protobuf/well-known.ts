import { createRegistry, type DescFile } from '@bufbuild/protobuf'
import * as wkt from '@bufbuild/protobuf/wkt'
import { fromDescriptor } from './descriptor-reader.ts'
import type { ProtoFile } from './file.ts'
import { parseProto } from './parser.ts'

export const googleProtobuf: readonly DescFile[] = [
  ...[wkt.file_google_protobuf_any, wkt.file_google_protobuf_api, wkt.file_google_protobuf_descriptor],
  ...[wkt.file_google_protobuf_duration, wkt.file_google_protobuf_empty, wkt.file_google_protobuf_field_mask],
  ...[wkt.file_google_protobuf_source_context, wkt.file_google_protobuf_struct, wkt.file_google_protobuf_timestamp],
  ...[wkt.file_google_protobuf_type, wkt.file_google_protobuf_wrappers, wkt.file_google_protobuf_compiler_plugin],
  ...[
    wkt.file_google_protobuf_cpp_features,
    wkt.file_google_protobuf_go_features,
    wkt.file_google_protobuf_java_features,
  ],
]

const meta = ['File', 'Message', 'Field', 'Enum', 'EnumValue'].map((what) => {
  const name = what.replace(/(?!^)[A-Z]/, '_$&').toLowerCase()
  return `extend google.protobuf.${what}Options { Meta ${name}_meta = 1088; }`
})

const months = 'JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER'.split(' ')
const days = 'MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY'.split(' ')
const periods = 'DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR'.split(' ')

const constants = (first: string, names: readonly string[]) =>
  [first, ...names].map((name, number) => `${name} = ${number};`).join(' ')
const fields = (type: string, names: string, from = 1) =>
  names
    .split(' ')
    .map((name, index) => `${type} ${name} = ${from + index};`)
    .join(' ')

/** The content of each well-known file, without its syntax and package lines. */
const texts: Readonly<Record<string, string>> = {
  'google/type/calendar_period.proto': `enum CalendarPeriod { ${constants('CALENDAR_PERIOD_UNSPECIFIED', periods)} }`,
  'google/type/color.proto': `import "google/protobuf/wrappers.proto";
    message Color { ${fields('float', 'red green blue')} google.protobuf.FloatValue alpha = 4; }`,
  'google/type/date.proto': `message Date { ${fields('int32', 'year month day')} }`,
  'google/type/datetime.proto': `import "google/protobuf/duration.proto";
    message DateTime { ${fields('int32', 'year month day hours minutes seconds nanos')}
      oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; } }
    message TimeZone { ${fields('string', 'id version')} }`,
  'google/type/dayofweek.proto': `enum DayOfWeek { ${constants('DAY_OF_WEEK_UNSPECIFIED', days)} }`,
  'google/type/decimal.proto': 'message Decimal { string value = 1; }',
  'google/type/expr.proto': `message Expr { ${fields('string', 'expression title description location')} }`,
  'google/type/fraction.proto': `message Fraction { ${fields('int64', 'numerator denominator')} }`,
  'google/type/interval.proto': `import "google/protobuf/timestamp.proto";
    message Interval { ${fields('google.protobuf.Timestamp', 'start_time end_time')} }`,
  'google/type/latlng.proto': `message LatLng { ${fields('double', 'latitude longitude')} }`,
  'google/type/localized_text.proto': `message LocalizedText { ${fields('string', 'text language_code')} }`,
  'google/type/money.proto': 'message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }',
  'google/type/month.proto': `enum Month { ${constants('MONTH_UNSPECIFIED', months)} }`,
  'google/type/phone_number.proto': `message PhoneNumber { message ShortCode { ${fields('string', 'region_code number')} }
      oneof kind { string e164_number = 1; ShortCode short_code = 2; } string extension = 3; }`,
  'google/type/postal_address.proto': `message PostalAddress { int32 revision = 1;
      ${fields('string', 'region_code language_code postal_code sorting_code administrative_area locality sublocality', 2)}
      ${fields('repeated string', 'address_lines recipients', 9)} string organization = 11; }`,
  'google/type/quaternion.proto': `message Quaternion { ${fields('double', 'x y z w')} }`,
  'google/type/timeofday.proto': `message TimeOfDay { ${fields('int32', 'hours minutes seconds nanos')} }`,
  'confluent/meta.proto': `import "google/protobuf/descriptor.proto";
    message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; } ${meta.join(' ')}`,
  'confluent/type/decimal.proto': 'message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }',
  'confluent/type/variant.proto': `message Variant { ${fields('bytes', 'metadata value')} }`,
}

const known = new Map<string, ProtoFile>()

/** Returns a well-known file, which every schema may import without a reference, as in Confluent's registry. */
export function wellKnownFile(name: string): ProtoFile | undefined {
  let file = known.get(name)
  if (file !== undefined) return file
  const text = Object.hasOwn(texts, name) ? texts[name] : undefined
  const descriptor = wellKnownDescriptor(name)
  if (text !== undefined) {
    const packageName = name.slice(0, name.lastIndexOf('/')).replace('/', '.')
    file = parseProto(`syntax = "proto3"; package ${packageName}; ${text}`)
  } else if (descriptor !== undefined) file = fromDescriptor(descriptor.proto, createRegistry())
  if (file !== undefined) known.set(name, file)
  return file
}

/** Returns the descriptor of a `google/protobuf` file. */
export function wellKnownDescriptor(name: string): DescFile | undefined {
  return googleProtobuf.find(({ proto }) => proto.name === name)
}
