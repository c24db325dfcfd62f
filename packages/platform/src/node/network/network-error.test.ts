import { describe, expect, it } from 'vitest'
import { networkError } from './network-error.ts'

describe('errors of the network', () => {
  it.each([
    ['ECONNREFUSED', 'refused'],
    ['ECONNRESET', 'reset'],
    ['EPIPE', 'reset'],
    ['ETIMEDOUT', 'timeout'],
    ['EADDRINUSE', 'address-in-use'],
    ['EADDRNOTAVAIL', 'address-not-available'],
    ['EHOSTUNREACH', 'unreachable'],
    ['ENOTFOUND', 'unresolved'],
    ['EACCES', 'denied'],
    ['EPROTO', 'other'],
    ['DEPTH_ZERO_SELF_SIGNED_CERT', 'untrusted'],
    ['ERR_TLS_CERT_ALTNAME_INVALID', 'untrusted'],
    ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'untrusted'],
    ['ERR_SSL_SSLV3_ALERT_CERTIFICATE_UNKNOWN', 'certificate-refused'],
    ['ERR_SSL_SSL/TLS_ALERT_BAD_CERTIFICATE', 'certificate-refused'],
    ['ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED', 'certificate-refused'],
    ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', 'certificate-refused'],
    ['ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION', 'no-common-tls'],
  ])('%s is %s', (code, kind) => {
    const cause = Object.assign(new Error('x'), { code })
    const error = networkError('connect', { host: 'h', port: 1 }, cause)
    expect([error.kind, error.host, error.port, error.cause]).toEqual([kind, 'h', 1, cause])
    expect(error.message).toBe(`connect h:1: ${kind}`)
  })
})
