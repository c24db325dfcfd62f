import { api, field } from './notation.ts'

export const apiVersions = api({
  key: 18,
  name: 'ApiVersions',
  about: 'Returns the APIs and versions that the server supports, and the features of the cluster.',
  versions: '0-5',
  flexible: '3+',
  listeners: ['broker', 'controller'],
  request: {
    fields: [
      field('clientSoftwareName', 'string', '3+', { ignorable: true }),
      field('clientSoftwareVersion', 'string', '3+', { ignorable: true }),
      field('clusterId', 'string', '5+', { nullable: '5+', default: null, ignorable: true }),
      field('nodeId', 'int32', '5+', { default: -1, ignorable: true }),
    ],
  },
  response: {
    fields: [
      field('errorCode', 'int16', '0+'),
      field('apiKeys', '[]ApiVersion', '0+', [
        field('apiKey', 'int16', '0+', { mapKey: true }),
        field('minVersion', 'int16', '0+'),
        field('maxVersion', 'int16', '0+'),
      ]),
      field('throttleTimeMs', 'int32', '1+', { ignorable: true }),
      field('supportedFeatures', '[]SupportedFeatureKey', '3+', { tag: 0, ignorable: true }, [
        field('name', 'string', '3+', { mapKey: true }),
        field('minVersion', 'int16', '3+'),
        field('maxVersion', 'int16', '3+'),
      ]),
      field('finalizedFeaturesEpoch', 'int64', '3+', { default: -1, tag: 1, ignorable: true }),
      field('finalizedFeatures', '[]FinalizedFeatureKey', '3+', { tag: 2, ignorable: true }, [
        field('name', 'string', '3+', { mapKey: true }),
        field('maxVersionLevel', 'int16', '3+'),
        field('minVersionLevel', 'int16', '3+'),
      ]),
      field('zkMigrationReady', 'bool', '3+', { tag: 3, ignorable: true }),
    ],
  },
})
