import { expect, test } from 'vitest'
import { Plugins } from '../../runtime/plugins.ts'
import { findUnusedConverterSettings } from './unused-settings.ts'

test("accepts the registry's login on a worker whose own converter has no registry, because connectors inherit it", () => {
  const worker = {
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter.schema.registry.url': 'https://registry.example:8081',
    'value.converter.basic.auth.credentials.source': 'USER_INFO',
    'value.converter.basic.auth.user.info': 'connect:secret',
    'value.converter.schema.registry.ssl.truststore.location': '/etc/connect/authority.pem',
    'value.converter.basic.auth.user.inf': 'connect:secret',
    'value.converter.auto.register.schemas': 'false',
  }
  expect(findUnusedConverterSettings(new Plugins([]), worker).map(({ setting }) => setting)).toEqual([
    'value.converter.basic.auth.user.inf',
    'value.converter.auto.register.schemas',
  ])
})
