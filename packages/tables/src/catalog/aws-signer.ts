import { S3Client } from '@aws-sdk/client-s3'
import type { StringMap } from '../format/metadata.ts'
import { findSigningRegion } from './settings.ts'

export type SignRequest = (method: string, url: URL, headers: Headers, body: string | undefined) => Promise<void>

/** Returns a function that adds AWS Signature Version 4 to a request's headers. */
export async function createSigner(properties: StringMap): Promise<SignRequest> {
  const {
    'rest.access-key-id': accessKeyId,
    'rest.secret-access-key': secretAccessKey = '',
    'rest.session-token': sessionToken,
  } = properties
  const signingRegion = findSigningRegion(properties)!
  const signingName =
    properties['rest.signing-name'] ?? /\/\/(glue|s3tables)\./.exec(properties.uri!)?.[1] ?? 'execute-api'
  // This client sends nothing. It supplies the SDK's signer with its chain of credentials.
  const { config } = new S3Client({
    region: signingRegion,
    defaultsMode: 'standard',
    signingEscapePath: true,
    ...(accessKeyId && { credentials: { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) } }),
  })
  const signer = await config.signer({ name: 'sigv4', signingName, signingRegion, properties: {} })
  return async (method, { protocol, host, hostname, pathname: path, searchParams }, headers, body) => {
    // Iceberg's clients move a token to this header.
    if (headers.has('authorization')) headers.set('original-authorization', headers.get('authorization')!)
    const request = {
      method,
      protocol,
      hostname,
      path,
      body,
      query: Object.fromEntries(searchParams),
      headers: { ...Object.fromEntries(headers), host },
    }
    const signed = await signer.sign(request, { signingRegion, signingService: signingName })
    for (const [name, value] of Object.entries(signed.headers)) if (name !== 'host') headers.set(name, value)
  }
}
