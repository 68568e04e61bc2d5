namespace Dike.Node.Replicated;

/// <summary>Lets a test that holds a ring drive the log that owns it. The product's rings know only how far that log is applied.</summary>
internal static class OwningLog
{
    extension(AppliedRing ring)
    {
        public AppliedLog AppliedLog => (AppliedLog)ring.Log;
    }
}
