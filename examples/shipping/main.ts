import { runProcess } from '#service-kit/process/run-process.js';
import { participantMigrations } from '#transactions/participant-migrations.js';
import { participation } from '#transactions/participation.js';
import { ShippingModule } from './shipping.module.js';

await runProcess({
  name: 'shipping',
  migrations: participantMigrations('shipping', 'examples/shipping/adapters/migrations'),
  extension: participation,
  modules: () => [ShippingModule],
});
