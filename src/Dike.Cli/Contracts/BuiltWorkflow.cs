using System.Reflection.Metadata;
using Dike.Compatibility;
using Dike.Workflows;

namespace Dike.Cli.Contracts;

/// <summary>The current or a retired method of a workflow, as an assembly's metadata describes it.</summary>
/// <param name="Name">The method's name.</param>
/// <param name="Pin">The hash that its instances store.</param>
internal sealed record BuiltWorkflow(string Name, string Pin)
{
    /// <summary>The bytes before the arguments of an attribute (ECMA-335, II.23.3).</summary>
    private const int PrologBytes = 2;

    /// <inheritdoc cref="WorkflowAttribute.Retired"/>
    public bool IsRetired { get; init; }

    /// <inheritdoc cref="WorkflowAttribute.Continues"/>
    public string[] Continued { get; private init; } = [];

    public required WorkflowOutline Outline { get; init; }

    public static BuiltWorkflow[] AllOf(
        string machine, CodePart[] parts, List<WorkflowOutline> outlines, MetadataReader metadata, BuildFolder folder) =>
    [
        .. from type in metadata.TypeDefinitions.Select(metadata.GetTypeDefinition)
           where AttributesOf(type.GetCustomAttributes(), nameof(StateMachineAttribute), metadata).Any(one => NameOf(type, one, metadata) == machine)
           from method in type.GetMethods().Select(metadata.GetMethodDefinition)
           from attribute in AttributesOf(method.GetCustomAttributes(), nameof(WorkflowAttribute), metadata)
           let name = metadata.GetString(method.Name)
           from part in parts
           where part.Name == CodePart.WorkflowPrefix + name
           let workflow = new BuiltWorkflow(name, folder.HashOf(part))
           {
               Outline = outlines.Find(outline => outline.Method == name)
                   ?? throw new UsageException($"The workflow of {machine} was compiled with Dike 0.4 or earlier. Recompile it with this Dike."),
           }
           select workflow.With(metadata.GetBlobReader(attribute.Value)),
    ];

    public bool Continues(string pin) => WorkflowPins.Continue(Continued, pin);

    /// <summary>Whether a hash, or its first digits, is that of this method or of a variant of its outline.</summary>
    public bool Has(string code) => WorkflowPins.Name([code], Pin)
        || Outline.Variants.Exists(variant => WorkflowPins.Name([code], WorkflowOutline.CodeOf(variant.Hash)));

    private static IEnumerable<CustomAttribute> AttributesOf(CustomAttributeHandleCollection all, string name, MetadataReader metadata) =>
        from attribute in all.Select(metadata.GetCustomAttribute)
        where attribute.Constructor.Kind == HandleKind.MemberReference
        let type = metadata.GetMemberReference((MemberReferenceHandle)attribute.Constructor).Parent
        where type.Kind == HandleKind.TypeReference && metadata.StringComparer.Equals(metadata.GetTypeReference((TypeReferenceHandle)type).Name, name)
        select attribute;

    /// <summary>The wire name of a machine is the argument of its attribute's constructor, if that has one.</summary>
    private static string NameOf(TypeDefinition type, CustomAttribute attribute, MetadataReader metadata)
    {
        BlobReader signature = metadata.GetBlobReader(metadata.GetMemberReference((MemberReferenceHandle)attribute.Constructor).Signature);
        signature.ReadSignatureHeader();
        BlobReader arguments = metadata.GetBlobReader(attribute.Value);
        arguments.Offset = PrologBytes;
        string? given = signature.ReadCompressedInteger() > 0 ? arguments.ReadSerializedString() : null;
        return given ?? metadata.GetString(type.Name);
    }

    /// <summary>Reads the properties of <see cref="WorkflowAttribute"/>, each of which is a string, a Boolean or an enum.</summary>
    private BuiltWorkflow With(BlobReader arguments)
    {
        BuiltWorkflow workflow = this;
        arguments.Offset = PrologBytes;
        for (int left = arguments.ReadUInt16(); left > 0; left--)
        {
            // The first byte tells a property from a field.
            arguments.ReadByte();
            SerializationTypeCode type = arguments.ReadSerializationTypeCode();
            if (type == SerializationTypeCode.Enum)
            {
                // The enum's name.
                arguments.ReadSerializedString();
            }

            string? property = arguments.ReadSerializedString();
            object? value = type switch
            {
                SerializationTypeCode.Boolean => arguments.ReadBoolean(),
                SerializationTypeCode.Enum => arguments.ReadInt32(),
                _ => arguments.ReadSerializedString(),
            };
            workflow = (property, value) switch
            {
                (nameof(WorkflowAttribute.Retired), bool isRetired) => workflow with { IsRetired = isRetired },
                (nameof(WorkflowAttribute.Continues), string pins) =>
                    workflow with { Continued = pins.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries) },
                _ => workflow,
            };
        }

        return workflow;
    }
}
