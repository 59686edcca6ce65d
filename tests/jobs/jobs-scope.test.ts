import { adminHandler } from 'nodosum'
import { expect, it } from 'vitest'
import { scratch, startNode } from '../support/start-nodes.ts'

const jobs = 'j'.repeat(32)
const jobRoute = /^post \/api\/v1\/(jobs|queues|dead-letters|stored-schedules)\//

it.each(['token', 'cookie', 'authorize'])(
  'the jobs scope by %s opens the routes that change jobs, and no other privileged one',
  async (way) => {
    const node = await startNode({ profile: 'development', developmentDirectory: scratch() })
    const authorize = () => way === 'authorize' && { user: 'ada', scopes: ['jobs' as const] }
    const handler = adminHandler(node, { tokens: { jobs }, authorize })
    const headers = new Headers({
      'content-type': 'application/json',
      'sec-fetch-site': 'same-origin',
    })
    const call = async (method: string, path: string, json: object = {}) => {
      const body = method === 'post' ? JSON.stringify(json) : null
      const response = await handler(
        new Request(`http://localhost${path}`, { method, headers, body }),
      )
      const cookie = response.headers.get('set-cookie')?.split(';')[0] ?? ''
      return { status: response.status, cookie, text: await response.text() }
    }
    if (way === 'token') headers.set('authorization', `Bearer ${jobs}`)
    if (way === 'cookie')
      headers.set('cookie', (await call('post', '/api/v1/session', { token: jobs })).cookie)

    const { paths } = JSON.parse((await call('get', '/openapi.json')).text)
    const refused: string[] = []
    for (const [path, operations] of Object.entries<object>(paths)) {
      for (const [method, { description = '' }] of Object.entries(operations)) {
        if (!/jobs|operate|payloads/.test(description)) continue
        const route = `${method} ${path}`
        const { status } = await call(method, path.replace(/\{\w+\}/g, 'x'))
        expect(status === 401 || status === 403, route).toBe(!jobRoute.test(route))
        if (status === 403) refused.push(path)
      }
    }
    expect(refused).toEqual(expect.arrayContaining(['/debug/heap', '/api/v1/members/{node}/drain']))
    await call('delete', '/api/v1/session')
    expect((await call('get', '/api/v1/session')).status).toBe(way === 'cookie' ? 401 : 200)
  },
)
