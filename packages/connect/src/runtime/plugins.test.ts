import { expect, test } from 'vitest'
import { knownPlugin, Plugins } from './plugins.ts'

test("rejects Apicurio's converters with the settings to use instead", () => {
  const find = (name: string) => () =>
    knownPlugin(new Plugins([]).converters, 'key.converter', `io.apicurio.registry.utils.converter.${name}`)
  expect(find('AvroConverter')).toThrow(
    'key.converter=io.confluent.connect.avro.AvroConverter and key.converter.schema.registry.url=',
  )
  expect(find('ExtJsonConverter')).toThrow('io.confluent.connect.json.JsonSchemaConverter')
})
