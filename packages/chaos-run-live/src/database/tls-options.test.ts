// What each sslmode checks, as in the table of libpq's manual.

import { databaseAddress, type ServerAddress } from '@actorlog/chaos-run'
import t from 'tap'
import { tlsOptions } from './tls-options.ts'

t.test('the authority and the host name are checked as by psql and mysql', async (t) => {
  const home = t.testdir({ 'ca.pem': 'given', user: { '.postgresql': { 'root.crt': 'usual' } } })
  const checks = (url: string, variables = {}, folder = home) => {
    const options = tlsOptions(databaseAddress(url, variables) as ServerAddress, folder)
    return [options.rejectUnauthorized, options.verifyIdentity, options.ca]
  }
  const ca = { PGSSLROOTCERT: `${home}/ca.pem` }
  t.same(checks('postgres://db/a?sslmode=require'), [false, false, undefined])
  t.same(checks('postgres://db/a?sslmode=require', ca), [true, false, 'given'])
  t.same(checks('postgres://db/a?sslmode=verify-ca', ca), [true, false, 'given'])
  t.same(checks('postgres://db/a?sslmode=verify-ca', {}, `${home}/user`), [true, false, 'usual'])
  t.same(checks('postgres://db/a?sslmode=verify-ca'), [true, true, undefined])
  t.same(checks('postgres://db/a?sslmode=verify-full', ca), [true, true, 'given'])
  t.same(checks('mysql://db/a?ssl-mode=VERIFY_CA'), [true, false, undefined])
  t.same(checks('mysql://db/a?ssl-mode=VERIFY_IDENTITY'), [true, true, undefined])
})
