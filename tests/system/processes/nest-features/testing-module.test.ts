/** The testing chapter of Nest's manual, as docs/reference/added-services.md describes it. */
import { expect, it } from '@jest/globals';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { UserGuard } from '#service-kit/http/user-guard.js';
import { ByPropertyController } from './by-property.js';
import { Cats } from './cats.js';
import { Owners } from './owners.js';

const newModule = (providers = [Cats, Owners]) =>
  Test.createTestingModule({ controllers: [ByPropertyController], providers })
    .overrideGuard(UserGuard)
    .useValue({ canActivate: () => true });

it('replaces a provider', async () => {
  const module = await newModule().overrideProvider(Cats).useValue({ name: 'Felix' }).compile();
  expect(module.get(ByPropertyController).show()).toEqual({ name: 'Felix' });
});

it('mocks the missing providers', async () => {
  const module = await newModule([])
    .useMocker(() => ({ name: 'Mock' }))
    .compile();
  expect(module.get(ByPropertyController).show()).toEqual({ name: 'Mock' });
});

it('sends requests to an application', async () => {
  const app = (await newModule().compile()).createNestApplication(new FastifyAdapter());
  try {
    await app.listen(0, '127.0.0.1');
    const response = await fetch(`${await app.getUrl()}/property/own`);
    expect(await response.json()).toEqual({ name: 'Tom' });
  } finally {
    await app.close();
  }
});
